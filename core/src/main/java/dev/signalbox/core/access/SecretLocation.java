package dev.signalbox.core.access;

import dev.signalbox.core.job.Bounds;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The location of a secret in an external store: {@code STORE:PATH#FIELD}. It is stored in place of
 * an encrypted value.
 *
 * @param field empty for the whole value
 */
public record SecretLocation(String store, String path, String field) {
  public static final String FORM = "STORE:PATH#FIELD, such as vault:kv/team/db#password";

  /** The prefix that distinguishes a stored location from an encrypted value. */
  private static final String STORED = "from:";

  private static final Pattern TEXT =
      Pattern.compile("([^:]+):([\\w.@+=:!/ -]{1,1024})(?:#([^\\p{Cntrl}]{1,256}))?");

  public static Optional<SecretLocation> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    boolean valid =
        parts.matches()
            && Bounds.isName(parts.group(1))
            && !("/" + parts.group(2) + "/").matches(".*/\\.{1,2}/.*");
    return valid
        ? Optional.of(
            new SecretLocation(
                parts.group(1), parts.group(2), Objects.requireNonNullElse(parts.group(3), "")))
        : Optional.empty();
  }

  /** Parses a secret's stored text. Returns empty if that is an encrypted value. */
  public static Optional<SecretLocation> ofStored(String text) {
    return text.startsWith(STORED) ? parse(text.substring(STORED.length())) : Optional.empty();
  }

  public String stored() {
    return STORED + this;
  }

  @Override
  public String toString() {
    return store + ":" + path + (field.isEmpty() ? "" : "#" + field);
  }
}
