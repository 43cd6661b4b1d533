package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The identity tokens that a task asks for.
 *
 * @param files the audience of each token, by the variable that names its file
 * @param googleProvider the resource name of a workload identity provider; empty for none
 * @param googleServiceAccount the account to impersonate; empty for direct access
 */
public record Identity(
    Map<String, String> files, String googleProvider, String googleServiceAccount) {
  public static final Identity NONE = new Identity(Map.of(), "", "");
  public static final int FILES_MAX = 8;

  /**
   * The JSON with which every identity token's header begins. Its length is a multiple of three
   * bytes, so its Base64 encoding is a fixed prefix of every token.
   */
  public static final String HEADER_START =
      "{\"typ\":\"JWT\",\"alg\":\"RS256\",\"kid\":\"signalbox-k";

  /**
   * The prefix of every encoded identity token. Log masking looks for it, so that it also hides
   * tokens that are issued after the task has started.
   */
  public static final String TOKEN_START =
      Base64.getUrlEncoder().encodeToString(HEADER_START.getBytes(StandardCharsets.UTF_8));

  public static final String GOOGLE_TOKEN_VARIABLE = "SIGNALBOX_GOOGLE_TOKEN_FILE";
  public static final String AUDIENCE_FORM =
      "an audience such as vault, without spaces, commas, * or references";

  public Identity {
    files = Bounds.copy(files);
  }

  public boolean isNone() {
    return equals(NONE);
  }

  /** The audience of each token, including Google's, by the variable that names its file. */
  public Map<String, String> tokens() {
    Map<String, String> all = new TreeMap<>(files);
    if (!googleProvider.isEmpty()) {
      all.put(GOOGLE_TOKEN_VARIABLE, googleAudience());
    }
    return all;
  }

  /** The provider's full name, which Google accepts as the audience by default. */
  public String googleAudience() {
    return "//iam.googleapis.com/" + googleProvider;
  }

  /** Names an attempt in AWS's audit log, which allows 64 characters of a limited set. */
  public static String sessionName(String run, String task) {
    String name = ("signalbox-" + run + "-" + task).replaceAll("[^\\w+=,.@-]", "-");
    return name.substring(0, Math.min(name.length(), 64));
  }

  public static boolean isAudience(String text) {
    return text.matches("[!-~&&[^,*$\"\\\\]]{1,256}");
  }

  public static boolean isGoogleProvider(String text) {
    return text.matches(
        "projects/[0-9]{1,20}/locations/global/workloadIdentityPools/[a-z0-9-]{1,32}/providers/[a-z0-9-]{1,32}");
  }

  public static boolean isGoogleServiceAccount(String text) {
    return text.matches("[\\w.-]{1,100}@[\\w.-]{1,150}");
  }

  public Optional<String> problem() {
    if (files.size() > FILES_MAX) {
      return Optional.of("it has more than " + FILES_MAX + " token files");
    }
    if (!googleServiceAccount.isEmpty() && googleProvider.isEmpty()) {
      return Optional.of("google-service-account needs google-provider");
    }
    boolean valid =
        (googleProvider.isEmpty() || isGoogleProvider(googleProvider))
            && (googleServiceAccount.isEmpty() || isGoogleServiceAccount(googleServiceAccount))
            && files.keySet().stream().allMatch(Bounds::isVariable)
            && files.values().stream().allMatch(Identity::isAudience);
    return valid
        ? Optional.empty()
        : Optional.of("each token needs a variable, and " + AUDIENCE_FORM);
  }

  void write(ByteWriter out) {
    out.map(files).string(googleProvider).string(googleServiceAccount);
  }

  static Identity read(ByteReader in) {
    return new Identity(in.map(), in.string(), in.string());
  }
}
