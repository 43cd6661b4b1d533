package dev.signalbox.jobfile.yaml;

import java.util.List;
import java.util.Optional;

/** How one kind of document explains the keys that it does not accept. */
public interface KeyRules {
  KeyRules PLAIN = new KeyRules() {};

  /** The end of the error about an unknown key in a map that accepts {@code known}. */
  default String unknown(String key, List<String> known) {
    String hint = Problems.hint(key, known);
    return hint.isEmpty() ? "; valid keys are " + String.join(", ", known) : hint;
  }

  /** The error for a known key that this document may not use. */
  default Optional<String> forbidden(YamlNode.Entry entry, List<String> known) {
    return Optional.empty();
  }
}
