package dev.signalbox.core.expression;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts a run's parameters where a task names them: {@code ${params.NAME}} in an argument of a
 * command, in a value of its environment, in its working directory, and in what it gives to another
 * job; likewise {@code ${vars.NAME}} for a variable of the namespace, and {@code
 * ${tasks.TASK.VALUE}} for what an earlier task has handed on. Never in scripts or SQL, which get
 * them as data: a value cannot become code.
 */
public final class Parameters {
  private static final String VARIABLE = "[A-Za-z_][A-Za-z0-9_]*";

  /** What a task hands on, as others name it; the task's name may have dots itself. */
  static final String OF_TASK = "tasks\\.[A-Za-z0-9_][A-Za-z0-9_.-]*\\." + VARIABLE;

  static final String OF_RUN = "params\\." + VARIABLE;

  private static final String VARS = "vars.";
  static final String OF_NAMESPACE = "vars\\." + VARIABLE;

  private static final String SECRET = "secrets.";

  private static final Pattern REFERENCE =
      Pattern.compile("\\$\\{(" + OF_RUN + "|" + OF_NAMESPACE + "|" + OF_TASK + ")}");

  private static final Pattern OF_SECRET =
      Pattern.compile("\\$\\{secrets\\.([A-Za-z0-9_][A-Za-z0-9_.-]*)}");

  /** The whole value of a variable that names a file with a secret in it. */
  private static final Pattern OF_SECRET_FILE =
      Pattern.compile("\\$\\{secret-files\\.([A-Za-z0-9_][A-Za-z0-9_.-]*)}");

  /** Both at once, so that nothing is looked for in what was put in. */
  private static final Pattern IN_ENV =
      Pattern.compile(REFERENCE.pattern() + "|" + OF_SECRET.pattern());

  /** What a run of a schedule is given besides; by hand they may be given to any. */
  public static final List<String> OF_SCHEDULE =
      List.of("tick", "window_start", "window_end", "window_date");

  private Parameters() {}

  /** A task refers to a parameter that its run does not have, or to too much text. */
  public static final class UnknownParameterException extends Exception {
    private static final long serialVersionUID = 1;

    private final String explanation;

    UnknownParameterException(String message) {
      this(message, message);
    }

    UnknownParameterException(String message, String explanation) {
      super(message);
      this.explanation = explanation;
    }

    /** May say more than the message, which runs store and which therefore cannot change. */
    public String explanation() {
      return explanation;
    }
  }

  /** What to say of a name without a value. */
  static String missing(String name) {
    if (isVariable(name)) {
      String plain = nameOfVariable(name);
      return "variable \""
          + plain
          + "\" has no value; set it with: signalbox variable set "
          + plain
          + " VALUE";
    }
    if (!isOfTask(name)) {
      return "parameter \""
          + name
          + "\" has no value; give it in params, or with -p "
          + name
          + "=…";
    }
    String value = name.substring(name.lastIndexOf('.') + 1);
    return "task \""
        + taskOf(name)
        + "\" has no output \""
        + value
        + "\"; set it with: echo "
        + value
        + "=… >>\"$SIGNALBOX_VALUES\", or in SQL with: SELECT … AS \"values."
        + value
        + "\"";
  }

  /** Like {@link #missing(String)}, but says so if an output's task did not succeed. */
  static String missing(String name, Map<String, String> inputs) {
    String advice = "; give it a default, as in ${" + name + ":-0}";
    if (!isOfTask(name)) {
      return name.contains(".") && !isVariable(name)
          ? name + " has no value" + advice
          : missing(name);
    }
    String state = inputs.getOrDefault("tasks." + taskOf(name) + ".state", "succeeded");
    return state.equals("succeeded")
        ? missing(name)
        : name + " has no value, because the state of its task is " + state + advice;
  }

  static boolean isReference(String path) {
    return REFERENCE.matcher("${" + path + "}").matches();
  }

  /** A message that may come from {@link #missing}, as a run stores it at this level. */
  public static String stored(Exception failure, FeatureLevel level) {
    String text = String.valueOf(failure.getMessage());
    return level.wording(
        text,
        text.replaceFirst(
            "^(task \\S+) has no output (\\S+) set it", "$1 has handed on no $2 it does"));
  }

  /** Whether the name is that of a task's value, as {@code tasks.TASK.VALUE}. */
  public static boolean isOfTask(String name) {
    return name.startsWith("tasks.");
  }

  /** Whether the name is that of a variable, as {@code vars.NAME}. */
  public static boolean isVariable(String name) {
    return name.startsWith(VARS);
  }

  /** The name that runs have a variable under. */
  public static String variable(String name) {
    return VARS + name;
  }

  /** A variable's own name. */
  public static String nameOfVariable(String name) {
    return name.substring(VARS.length());
  }

  /** What a run was given, without the variables that it found. */
  public static Map<String, String> withoutVariables(Map<String, String> params) {
    if (params.keySet().stream().noneMatch(Parameters::isVariable)) {
      return params;
    }
    Map<String, String> given = new TreeMap<>(params);
    given.keySet().removeIf(Parameters::isVariable);
    return given;
  }

  /** The task whose value it is. */
  public static String taskOf(String name) {
    return name.substring("tasks.".length(), name.lastIndexOf('.'));
  }

  /** Whether the name is that of a value of this task. */
  public static boolean isOf(TaskSpec task, String name) {
    return isOfTask(name) && taskOf(name).equals(task.name());
  }

  /** As values are looked up: parameters by their name alone. */
  public static String key(String reference) {
    return reference.startsWith("params.") ? reference.substring("params.".length()) : reference;
  }

  /** All that a task refers to, in its texts and in its condition, as {@link #key} has them. */
  public static Set<String> references(TaskSpec task) {
    return references(task, true);
  }

  /** The same without the references that have a default. */
  public static Set<String> requiredReferences(TaskSpec task) {
    return references(task, false);
  }

  private static Set<String> references(TaskSpec task, boolean withDefaults) {
    Set<String> names = new LinkedHashSet<>();
    if (task.get(TaskOption.EXPRESSIONS)) {
      Expression.allIn(task).stream()
          .filter(each -> withDefaults || each.fallback() == null)
          .map(each -> each.name(task.get(TaskOption.READS)))
          .filter(Parameters::isReference)
          .forEach(name -> names.add(key(name)));
      return names;
    }
    texts(task).forEach(text -> references(text, names));
    if (!task.fanOut().over().isEmpty()) {
      names.add(key(task.fanOut().over()));
    }
    if (!task.when().condition().isEmpty()) {
      try {
        Condition.parse(task.when().condition()).names().forEach(name -> names.add(key(name)));
      } catch (Condition.ConditionException e) {
        // Whoever checks the job tells of it.
        return names;
      }
    }
    return names;
  }

  /** The texts of a task in which references are replaced. */
  public static List<String> texts(TaskSpec task) {
    List<String> texts = new ArrayList<>(texts(task.action()));
    texts.addAll(task.env().values());
    texts.add(task.workdir());
    texts.add(task.files().workspace());
    texts.addAll(task.files().artifacts());
    texts.addAll(task.get(TaskOption.COPY).texts());
    return texts;
  }

  /** Those of an action in which references are replaced. */
  private static Collection<String> texts(Action action) {
    return switch (action) {
      case Action.Command command -> command.argv();
      case Action.SubJob job when !job.begun() -> job.params().values();
      case Action.WaitFor wait -> wait.texts().values();
      default -> List.of();
    };
  }

  private static void references(String text, Set<String> names) {
    if (text.contains("${")) {
      REFERENCE.matcher(text).results().forEach(found -> names.add(key(found.group(1))));
    }
  }

  /** The secrets that the task's variables name, without the namespace. */
  public static Set<String> secrets(TaskSpec task) {
    Set<String> names = new TreeSet<>();
    task.env().values().forEach(value -> secrets(value, names));
    names.addAll(secretFiles(task).values());
    return names;
  }

  /** The secrets that the task gets as files, by the variables that name these. */
  public static Map<String, String> secretFiles(TaskSpec task) {
    Map<String, String> names = new TreeMap<>();
    task.env()
        .forEach(
            (variable, value) -> {
              Matcher file = OF_SECRET_FILE.matcher(value);
              if (file.matches()) {
                names.put(variable, file.group(1));
              }
            });
    return names;
  }

  /** How a variable says that it names a file with a secret. */
  public static String secretFile(String name) {
    return "${secret-files." + name + "}";
  }

  /** Whether it names one where others could read it. */
  public static boolean showsSecret(TaskSpec task) {
    Set<String> names = new TreeSet<>();
    texts(task.action()).forEach(text -> secrets(text, names));
    secrets(task.workdir(), names);
    return !names.isEmpty();
  }

  private static void secrets(String text, Set<String> names) {
    if (text.contains("${" + SECRET)) {
      OF_SECRET.matcher(text).results().forEach(found -> names.add(found.group(1)));
    }
  }

  /** How a text names a secret. */
  public static String secret(String name) {
    return "${" + SECRET + name + "}";
  }

  /** The parameters that must be given because the job has no default for them, in its order. */
  public static Set<String> required(JobSpec spec) {
    Set<String> names = new LinkedHashSet<>();
    for (TaskSpec task : spec.tasks()) {
      // The parameters of a job within this one are its own.
      if (task.parent().isEmpty()) {
        names.addAll(requiredReferences(task));
      }
    }
    references(spec.limits().key(), names);
    names.removeIf(name -> isOfTask(name) || isVariable(name));
    spec.parameters().forEach(parameter -> names.add(parameter.name()));
    names.removeAll(spec.params().keySet());
    return names;
  }

  /** Those that a run has no value for if the job's schedule begins it. */
  public static Set<String> missingInSchedule(JobSpec spec) {
    Set<String> names = required(spec);
    names.removeAll(OF_SCHEDULE);
    return names;
  }

  /**
   * What is wrong with what a run is given: it lacks a parameter, the job does not know one, or a
   * value is not as the job says.
   */
  public static Optional<String> problem(JobSpec spec, Map<String, String> given) {
    return problem(spec, given.keySet(), given);
  }

  /** Whether a run of the job may be given this parameter. */
  public static boolean isAccepted(JobSpec spec, String name) {
    return (spec.params().isEmpty() && spec.parameters().isEmpty())
        || OF_SCHEDULE.contains(name)
        || spec.params().containsKey(name)
        || required(spec).contains(name);
  }

  /** The same of what a task gives to the job that it runs, as far as it is known before a run. */
  public static Optional<String> problem(JobSpec spec, Action.SubJob call) {
    Map<String, String> known = new TreeMap<>(call.params());
    known.values().removeIf(value -> value.contains("${"));
    return problem(spec, call.params().keySet(), known);
  }

  private static Optional<String> problem(
      JobSpec spec, Set<String> given, Map<String, String> values) {
    Set<String> required = required(spec);
    for (String name : required) {
      if (!given.contains(name)) {
        return Optional.of(
            "the job needs the parameter \""
                + name
                + "\"; give it with -p "
                + name
                + "=VALUE, or a default for it in the job's params");
      }
    }
    for (Parameter parameter : spec.parameters()) {
      String value = values.get(parameter.name());
      if (value == null || EarlyVariables.isDefault(spec, parameter.name(), value)) {
        continue;
      }
      Optional<String> form = parameter.problem(value);
      if (form.isPresent()) {
        return form.map(
            right ->
                "the parameter \""
                    + parameter.name()
                    + "\" is "
                    + Quoting.quote(value)
                    + "; it must be "
                    + right);
      }
    }
    // A job that declares none may read any by name in its SQL.
    if (spec.params().isEmpty() && spec.parameters().isEmpty()) {
      return Optional.empty();
    }
    Set<String> known = new LinkedHashSet<>(spec.params().keySet());
    known.addAll(required);
    for (String name : given) {
      if (!known.contains(name) && !OF_SCHEDULE.contains(name) && !isOfTask(name)) {
        String hint = Nearest.sentence(name, known);
        return Optional.of(
            "the job has no parameter "
                + Quoting.quote(name)
                + (hint.isEmpty() ? "; it has " + String.join(", ", known) : hint));
      }
    }
    return Optional.empty();
  }

  /** The task with every reference replaced. */
  public static TaskSpec resolve(TaskSpec task, Map<String, String> params)
      throws UnknownParameterException {
    Substitution values = new Substitution(REFERENCE, params, Map.of()).of(task);
    Action action = task.action();
    if (action instanceof Action.Command(List<String> argv)) {
      List<String> resolved = new ArrayList<>(argv.size());
      for (String argument : argv) {
        resolved.add(values.in(argument));
      }
      action = new Action.Command(resolved);
    } else if (action instanceof Action.WaitFor wait) {
      action = wait.with(values.in(wait.texts()));
    }
    List<String> copy = new ArrayList<>();
    for (String text : task.get(TaskOption.COPY).texts()) {
      copy.add(values.in(text));
    }
    return CopySpec.withTexts(task, copy)
        .withAction(action)
        .withEnv(values.in(task.env()))
        .withWorkdir(values.in(task.workdir()))
        .withFiles(resolve(task.files(), values));
  }

  private static FileSpec resolve(FileSpec files, Substitution values)
      throws UnknownParameterException {
    List<String> patterns = new ArrayList<>();
    for (String pattern : files.artifacts()) {
      patterns.add(values.in(pattern));
    }
    return files.withArtifacts(patterns).withWorkspace(values.in(files.workspace()));
  }

  /**
   * The task's variables with every reference replaced, those to secrets, too: for its process
   * alone.
   *
   * @param secrets by name, all that it names
   */
  public static Map<String, String> environment(
      TaskSpec task, Map<String, String> params, Map<String, String> secrets)
      throws UnknownParameterException {
    return new Substitution(IN_ENV, params, secrets).of(task).in(task.env());
  }

  /** Texts of the task, with every reference replaced. */
  public static Map<String, String> resolve(
      TaskSpec task, Map<String, String> texts, Map<String, String> params)
      throws UnknownParameterException {
    return new Substitution(REFERENCE, params, Map.of()).of(task).in(texts);
  }

  /**
   * How long all that {@link #resolve} replaces in becomes.
   *
   * @param sizes of the parameters' values, in bytes
   */
  public static long bytes(TaskSpec task, Map<String, Integer> sizes) {
    long bytes = bytes(task.workdir(), sizes);
    bytes += texts(task.action()).stream().mapToLong(text -> bytes(text, sizes)).sum();
    return bytes + task.env().values().stream().mapToLong(value -> bytes(value, sizes)).sum();
  }

  private static long bytes(String text, Map<String, Integer> sizes) {
    long bytes = Bounds.bytes(text);
    Matcher matcher = REFERENCE.matcher(text);
    while (matcher.find()) {
      bytes += sizes.getOrDefault(key(matcher.group(1)), 0) - (matcher.end() - matcher.start());
    }
    return bytes;
  }

  static String resolve(String text, Map<String, String> params) throws UnknownParameterException {
    return new Substitution(REFERENCE, params, Map.of()).in(text);
  }

  /** The concurrency key of a run that has these parameters. */
  public static String concurrencyKey(RunLimits limits, Map<String, String> params) {
    try {
      return resolve(limits.key(), params);
    } catch (UnknownParameterException e) {
      // A run never starts without the parameters that its job names; if one did, it needs a key.
      return limits.key();
    }
  }
}
