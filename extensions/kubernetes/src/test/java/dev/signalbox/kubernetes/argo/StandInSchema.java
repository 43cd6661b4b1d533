package dev.signalbox.kubernetes.argo;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of Argo's language that the stand-in understands. It rejects the rest, so that the
 * engine cannot start to use a feature that the tests silently ignore.
 */
final class StandInSchema {
  private static final String NAME = "[a-zA-Z][-a-zA-Z0-9]{0,127}";
  private static final String RESULT = NAME + "(\\.(Succeeded|Failed|Errored|Omitted))?";
  private static final String ANY_RESULT = "(%1$s|\\(%1$s( \\|\\| %1$s)*\\))".formatted(RESULT);

  /** Each line matches the path of a field, without list indexes, and its value. */
  private static final Pattern SUPPORTED =
      Pattern.compile(
          """
          /entrypoint=%1$s
          /suspend=true
          /shutdown=(Stop|Terminate)
          /podGC/strategy=OnWorkflowSuccess
          /ttlStrategy/secondsAfterCompletion=\\d+
          /templates/(name|synchronization/mutexes/name)=%1$s
          /templates/(container/image|podSpecPatch|metadata/(labels|annotations)/.+)=.*
          /templates/suspend/duration=0
          /templates/timeout=1s
          /templates/dag/failFast=false
          /templates/dag/(target|tasks/name|tasks/template)=%1$s
          /templates/dag/tasks/when=false
          /templates/dag/tasks/depends=%2$s( && %2$s)*
          """
              .formatted(NAME, ANY_RESULT)
              .strip()
              .replace('\n', '|'));

  private StandInSchema() {}

  /** The first unsupported field of a workflow's spec. Template expressions are unsupported. */
  static Optional<String> unsupported(JsonNode spec) {
    return fields("", spec)
        .filter(field -> field.contains("{{") || !SUPPORTED.matcher(field).matches())
        .findFirst();
  }

  private static Stream<String> fields(String path, JsonNode node) {
    if (node.isValueNode()) {
      return Stream.of(path + "=" + node.asText());
    }
    return node.isArray()
        ? node.valueStream().flatMap(item -> fields(path, item))
        : node.propertyStream()
            .flatMap(field -> fields(path + "/" + field.getKey(), field.getValue()));
  }
}
