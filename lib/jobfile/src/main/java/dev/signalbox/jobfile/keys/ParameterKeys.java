package dev.signalbox.jobfile.keys;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Constraints;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.text.BoundedRegex;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlJson;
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
          .key("default", Type.VALUE, "The value to use when none is given.")
          .from(Declared::value);
  private static final Key<Declared, List<String>> CHOICES =
      TABLE
          .key(
              "choices",
              Type.texts(Type.VALUE, Parameter.CHOICES_MAX, Bounds.VALUE_BYTES_MAX, "[a, b]"),
              "The allowed values, or items of a list.")
          .from(declared -> declared.parameter().choices());
  private static final Key<Declared, Object> MIN =
      TABLE
          .key(
              "min",
              Type.SCALAR,
              "The least number, date or time; the fewest characters of a text, or items of a list.")
          .from(declared -> declared.parameter().constraints().min());
  private static final Key<Declared, Object> MAX =
      TABLE
          .key("max", Type.SCALAR, "The same for the upper end.")
          .from(declared -> declared.parameter().constraints().max());
  private static final Key<Declared, String> PATTERN =
      TABLE
          .key(
              "pattern",
              Type.text(
                  "text",
                  BoundedRegex::isValid,
                  "a regular expression of at most 256 characters, without flags, look-around or back-references"),
              "A regular expression that the whole value, or each item of a list, must match.")
          .from(declared -> declared.parameter().constraints().pattern());
  private static final Key<Declared, Parameter.Type> ITEMS =
      TABLE
          .key("items", TYPE.type(), "The type of each item of a list. Default: any.")
          .from(declared -> declared.parameter().constraints().items());
  private static final Key<Declared, Boolean> NULLABLE =
      TABLE
          .key(
              "nullable",
              Type.BOOLEAN,
              "If `true`, an empty value is valid too, or `null` for a list or an object.")
          .from(declared -> declared.parameter().constraints().nullable());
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
      // job.variables below reads simple "name: value" entries, and reports invalid names.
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
    return write(job.parameters(), job.params());
  }

  static @Nullable Object write(List<Parameter> declared, Map<String, String> defaults) {
    Map<String, Object> params = new LinkedHashMap<>();
    for (Parameter each : declared) {
      params.put(each.name(), TABLE.write(new Declared(each, defaults.get(each.name()))));
    }
    defaults.forEach(params::putIfAbsent);
    return params.isEmpty() ? null : params;
  }

  private static Parameter declare(String name, Fields map, Map<String, String> defaults) {
    Parameter.Type type = TYPE.get(map);
    List<String> choices = choices(type, map).stream().map(text -> canonical(type, text)).toList();
    Parameter parameter =
        new Parameter(
            name,
            type,
            choices,
            HELP.get(map),
            new Constraints(
                limit(MIN, type, map),
                limit(MAX, type, map),
                PATTERN.get(map),
                ITEMS.get(map),
                NULLABLE.get(map)));
    if (ITEMS.isIn(map) && type != Parameter.Type.LIST) {
      ITEMS.reject(map, "requires type: list");
    }
    if (!REQUIRED.find(map).orElse(!DEFAULT.isIn(map))) {
      String value =
          type.isJson()
              ? DEFAULT
                  .node(map)
                  .flatMap(
                      node ->
                          map.value(DEFAULT.name(), YamlJson.flatten(node), Bounds.VALUE_BYTES_MAX))
                  .orElse(type == Parameter.Type.LIST ? "[]" : "{}")
              : canonical(type, map.value(DEFAULT.name(), Bounds.VALUE_BYTES_MAX));
      defaults.put(name, value);
      Optional<String> form =
          (DEFAULT.isIn(map) && !EarlyVariables.areIn(value))
              ? parameter.problem(value)
              : Optional.empty();
      form.ifPresent(
          valid -> DEFAULT.reject(map, "is " + Problems.quote(value) + "; it must be " + valid));
    } else if (DEFAULT.isIn(map)) {
      REQUIRED.reject(map, "conflicts with \"default\"; remove one of them");
    }
    return parameter;
  }

  private static List<String> choices(Parameter.Type type, Fields map) {
    return type.isJson()
            && CHOICES.node(map).orElse(null) instanceof YamlNode.Sequence list
            && list.items().size() <= Parameter.CHOICES_MAX
        ? list.items().stream().map(item -> YamlJson.flatten(item).text()).toList()
        : CHOICES.get(map);
  }

  private static String limit(Key<?, ?> key, Parameter.Type type, Fields map) {
    Parameter form =
        new Parameter(
            "limit",
            type == Parameter.Type.TEXT || type.isJson() ? Parameter.Type.INTEGER : type,
            List.of(),
            "");
    return key.isIn(map)
        ? map.checked(key.name(), text -> form.problem(text).isEmpty(), form.problem("").orElse(""))
            .orElse("")
        : "";
  }

  /** Normalizes booleans such as {@code yes}, so that tasks always get "true" or "false". */
  private static String canonical(Parameter.Type type, String value) {
    return type == Parameter.Type.BOOLEAN
        ? Fields.parseBoolean(value).map(String::valueOf).orElse(value)
        : value;
  }
}
