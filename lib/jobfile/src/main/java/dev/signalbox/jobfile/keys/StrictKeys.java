package dev.signalbox.jobfile.keys;

import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of {@code strict}. */
final class StrictKeys {
  private static final KeyTable<Void> TABLE = new KeyTable<>("strict");
  private static final Key<Void, List<String>> ACCEPT =
      TABLE.key(
          "accept",
          Type.oneOrMore(
              code -> !code.isNull() && Warning.isCode(code.text()),
              "codes of warnings, such as load.footer, or the names that tasks choose"),
          "The [codes](warnings.md#codes) that stay warnings.");

  static final Type<Strictness> TYPE =
      Type.anyOf(Type.BOOLEAN, TABLE.type())
          .as(
              Strictness.NONE,
              StrictKeys::read,
              own -> own.accepted().isEmpty() ? (Object) true : Map.of("accept", own.accepted()));

  private StrictKeys() {}

  private static Optional<Strictness> read(Fields job, String key) {
    return job.holds(key, YamlNode.Mapping.class)
        ? Optional.of(Strictness.accepting(ACCEPT.get(job.nested(key, TABLE.names()))))
        : Type.BOOLEAN
            .parser()
            .apply(job, key)
            .map(on -> on ? Strictness.accepting(List.of()) : Strictness.NONE);
  }
}
