package dev.signalbox.server.platform.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A location {@code s3://BUCKET/PATH}. The path has no slash at either end, and may be empty. */
public record BucketUrl(String bucket, String path) {
  private static final Pattern FORM =
      Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/([\\w.=:+/-]{0,512}))?");

  /** Throws {@link IllegalArgumentException}, whose message the caller prefixes with the text. */
  public static BucketUrl parse(String text) {
    Matcher parts = FORM.matcher(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
    if (!parts.matches()
        || (parts.group(2) != null && parts.group(2).matches("(.*/)?\\.{0,2}(/.*)?"))) {
      throw new IllegalArgumentException(
          "is not of the form s3://BUCKET/PATH, with letters, digits and _.=:+- between the slashes");
    }
    return new BucketUrl(parts.group(1), parts.group(2) == null ? "" : parts.group(2));
  }

  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  public BucketUrl parent() {
    return new BucketUrl(bucket, path.substring(0, Math.max(0, path.lastIndexOf('/'))));
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (path.isEmpty() ? "" : "/" + path);
  }
}
