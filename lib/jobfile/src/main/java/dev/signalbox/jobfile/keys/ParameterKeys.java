package dev.signalbox.jobfile.keys;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keys of a parameter that declares more than a default value. */
public final class ParameterKeys {
  /** A parameter with its default, which is null if the parameter is required. */
  record Declared(Parameter parameter, @Nullable String value) {}

  static final KeyTable<Declared> TABLE = new KeyTable<>("parameter");
  private static final Key<Declared, Parameter.Type> TYPE =
      TABLE
          .key("type", Type.oneOf(List.of(Parameter.Type.values())), "The type of its values.")
          .byDefault(Parameter.Type.TEXT)
          .alwaysWritten()
          .from(declared -> declared.parameter().type());
  private static final Key<Declared, Boolean> REQUIRED =
      TABLE
          .key(
              "required",
              Type.BOOLEAN,
              "If `false`, the parameter is empty unless a value is given. Default: `true` without `default`.")
          .alwaysWritten()
          .from(declared -> "".equals(declared.value()) ? false : null);
  private static final Key<Declared, Object> DEFAULT =
      TABLE
          .key("default", Type.SCALAR, "The value to use when none is given.")
          .from(Declared::value);
  private static final Key<Declared, List<String>> CHOICES =
      TABLE
          .key(
              "choices",
              Type.texts(Type.SCALAR, Parameter.CHOICES_MAX, Bounds.VALUE_BYTES_MAX, "[a, b]"),
              "The allowed values.")
          .from(declared -> declared.parameter().choices());
  private static final Key<Declared, String> HELP =
      TABLE
          .key("help", Type.text(Parameter.HELP_BYTES_MAX), "A description of the parameter.")
          .from(declared -> declared.parameter().help());

  private ParameterKeys() {}

  /** Reads the declared parameters, and puts the defaults of all parameters into the map. */
  public static List<Parameter> read(Fields job, String key, Map<String, String> defaults) {
    List<Parameter> declared = new ArrayList<>();
    if (!(job.node(key).orElse(null) instanceof YamlNode.Mapping params)) {
      defaults.putAll(job.variables(key, Bounds.PARAMS_MAX));
      return declared;
    }
    List<YamlNode.Entry> plain = new ArrayList<>();
    for (YamlNode.Entry entry : params.entries()) {
      String name = entry.key().text();
      // An invalid name is reported with the plain parameters.
      if (!(entry.value() instanceof YamlNode.Mapping) || !Bounds.isVariable(name)) {
        plain.add(entry);
        continue;
      }
      if (declared.stream().anyMatch(other -> other.name().equals(name))) {
        Fields.duplicate(job.problems(), entry.key(), Problems.quote(key));
      }
      String what = "the parameter " + Problems.quote(name);
      declared.add(
          declare(name, Fields.of(job.problems(), what, entry.value(), TABLE.names()), defaults));
    }
    YamlNode rest = new YamlNode.Mapping(params.place(), plain);
    defaults.putAll(job.variables(key, rest, Bounds.PARAMS_MAX - declared.size()));
    return declared;
  }

  static @Nullable Object write(JobSpec job) {
    Map<String, Object> params = new LinkedHashMap<>();
    for (Parameter each : job.parameters()) {
      params.put(each.name(), TABLE.write(new Declared(each, job.params().get(each.name()))));
    }
    job.params().forEach(params::putIfAbsent);
    return params.isEmpty() ? null : params;
  }

  private static Parameter declare(String name, Fields map, Map<String, String> defaults) {
    Parameter.Type type = TYPE.get(map);
    List<String> choices = CHOICES.get(map).stream().map(text -> canonical(type, text)).toList();
    Parameter parameter = new Parameter(name, type, choices, HELP.get(map));
    if (!REQUIRED.find(map).orElse(!DEFAULT.isIn(map))) {
      String value = canonical(type, map.value(DEFAULT.name(), Bounds.VALUE_BYTES_MAX));
      defaults.put(name, value);
      Optional<String> form = DEFAULT.isIn(map) ? parameter.problem(value) : Optional.empty();
      form.ifPresent(
          valid -> DEFAULT.reject(map, "is " + Problems.quote(value) + "; it must be " + valid));
    } else if (DEFAULT.isIn(map)) {
      REQUIRED.reject(map, "conflicts with \"default\"; remove one of them");
    }
    return parameter;
  }

  /** Tasks always see a boolean as {@code true} or {@code false}. */
  private static String canonical(Parameter.Type type, String value) {
    return type == Parameter.Type.BOOLEAN
        ? Fields.parseBoolean(value).map(String::valueOf).orElse(value)
        : value;
  }
}
