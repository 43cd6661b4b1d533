package dev.signalbox.sso;

import dev.signalbox.core.auth.SessionRules;
import dev.signalbox.core.auth.SsoProvider;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads a user's name and groups from verified claims. */
record UserClaims(SsoProvider.Claims names, Map<String, Object> values) {
  private static final int NAME_CHARS_MAX = 120;

  /** The claims that say whether the email address is verified. Entra ID has only the second. */
  static final List<String> EMAIL_FLAGS = List.of("email_verified", "xms_edov");

  /** Whether the UserInfo request can be skipped. Okta sends email_verified only there. */
  boolean isComplete() {
    return Stream.of(names.username(), names.groups())
        .allMatch(
            claim ->
                find(claim).isPresent() && (!claim.equals("email") || emailFlag().isPresent()));
  }

  private Optional<String> emailFlag() {
    return EMAIL_FLAGS.stream()
        .flatMap(flag -> find(flag).stream())
        .map(Object::toString)
        .findFirst();
  }

  /** The user's name as it appears in runs and in the audit log. */
  String name() {
    Object value =
        trusted(names.username())
            .orElseThrow(
                () ->
                    SsoErrors.failed(
                        "the identity provider sent no claim %s for the user's name, only %s; an admin can choose another with: signalbox auth sso set --username-claim NAME"
                            .formatted(SsoErrors.shown(names.username()), present())));
    if (!(value instanceof String name)
        || name.isBlank()
        || name.length() > NAME_CHARS_MAX
        || name.codePoints().anyMatch(UserClaims::isInvisible)) {
      throw SsoErrors.failed(
          "the claim %s is not a name of 1 to %d printable characters"
              .formatted(SsoErrors.shown(names.username()), NAME_CHARS_MAX));
    }
    return SessionRules.NAME_PREFIX + name;
  }

  private static boolean isInvisible(int c) {
    return Character.isISOControl(c) || Character.getType(c) == Character.FORMAT;
  }

  /** The claim may be a list or a single string. */
  List<String> groups() {
    Object value = trusted(names.groups()).orElse(List.of());
    List<?> all = value instanceof List<?> list ? list : List.of(value);
    return all.stream().filter(String.class::isInstance).map(String.class::cast).toList();
  }

  String whyNoGroups() {
    if ((names.groups().equals("groups") && values.containsKey("hasgroups"))
        || (values.get("_claim_names") instanceof Map<?, ?> moved
            && moved.containsKey(names.groups()))) {
      return "the identity provider omitted the groups, because there are too many; have it send only those assigned to this application";
    }
    return "the identity provider sent no groups in the claim %s; its claims are %s"
        .formatted(SsoErrors.shown(names.groups()), present());
  }

  private String present() {
    return SsoErrors.shown(String.join(", ", new TreeSet<>(values.keySet())));
  }

  /**
   * Reads a claim. An email address must be verified, because many providers let users enter any.
   * Some send the verification flag as a string.
   */
  private Optional<Object> trusted(String claim) {
    Optional<Object> value = find(claim);
    if (value.isEmpty() || !claim.equals("email")) {
      return value;
    }
    if (emailFlag().isEmpty()) {
      throw SsoErrors.failed(
          "the identity provider has not verified your email address, or does not say so: it sent neither email_verified nor xms_edov. An admin must add one to the ID token (in Entra ID, the optional claim xms_edov), or choose another claim than email");
    }
    if (emailFlag().filter(List.of("true", "1")::contains).isEmpty()) {
      throw SsoErrors.failed(
          "the identity provider has not verified your email address; verify it there, and log in again");
    }
    return value;
  }

  /** Looks up a claim by its literal name, which may contain dots, then as a dotted path. */
  private Optional<Object> find(String claim) {
    Object value = values.get(claim);
    if (value == null) {
      value = values;
      for (String part : claim.split("\\.", -1)) {
        value = value instanceof Map<?, ?> map ? map.get(part) : null;
      }
    }
    return Optional.ofNullable(value);
  }
}
