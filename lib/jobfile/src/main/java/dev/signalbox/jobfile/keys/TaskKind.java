package dev.signalbox.jobfile.keys;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which keys each kind of task accepts. The parser, {@code defaults}, the JSON Schema and the
 * reference page all follow this table.
 */
public enum TaskKind {
  COMMAND(
      TaskKeys.COMMAND,
      "",
      Group.PROGRAM,
      "requirements env-as-files connections looks-up checkpoints",
      "datasource requirements"),
  SCRIPT(
      TaskKeys.SCRIPT,
      "",
      Group.PROGRAM,
      "requirements stop-on-error env-as-files connections looks-up checkpoints",
      "datasource requirements"),
  DETACHED_JOB(TaskKeys.JOB, "wait: false", Group.CALL, "wait", ""),
  AWAITED_JOB(
      TaskKeys.JOB,
      "separate: true",
      Group.CALL,
      "separate retries timeout on-timeout",
      "retries timeout"),
  NESTED_JOB(TaskKeys.JOB, "", Group.CALL, "wait separate repeat on-timeout", ""),
  PYTHON(TaskKeys.PYTHON, "", Group.PROGRAM, "requirements params connections checkpoints", ""),
  DBT(TaskKeys.DBT, "", Group.PROGRAM, "requirements params connections", ""),
  SQL(
      TaskKeys.SQL,
      "",
      Group.PROGRAM,
      "setup parallel retry into protect-table lower-case-names allow-missing-table",
      "container pod-template"),
  LOAD(
      TaskKeys.LOAD,
      "",
      Group.PROGRAM,
      "into protect-table infer-formats",
      "container pod-template"),
  REPLICATE(TaskKeys.REPLICATE, "", Group.REPLICATE, "lower-case-names", "container pod-template"),
  FAKE(TaskKeys.FAKE, "", Group.PROGRAM, "", "datasource container pod-template"),
  /** Covers all task types that extensions provide. */
  EXTENSION(
      TaskKeys.EXTENSIONS.stream()
          .map(each -> each.action().name())
          .collect(Collectors.joining(" ")),
      "",
      Group.EXTENSION,
      "into protect-table datasource checks",
      "datasource exit-codes"),
  QUERY(TaskKeys.WAIT_FOR, "sql", Group.QUERY, "", "container pod-template"),
  DELAY(TaskKeys.WAIT_FOR, "delay", Group.DELAY, "", "runs-on"),
  TIME(TaskKeys.WAIT_FOR, "time", Group.WAIT, "", ""),
  APPROVAL(TaskKeys.WAIT_FOR, "approval", Group.WAIT, "", ""),
  DATASET_WAIT(TaskKeys.WAIT_FOR, "dataset", Group.WAIT, "", ""),
  URL(TaskKeys.WAIT_FOR, "url", Group.WAIT, "", ""),
  FILE(TaskKeys.WAIT_FOR, "file", Group.WAIT, "", ""),
  /** Must be last: {@code checks} determines the kind only if the task has no other action. */
  CHECKS(TaskKeys.CHECKS, "", Group.CHECKS, "", "container pod-template");

  /** The keys that every kind accepts. */
  public static final List<String> COMMON =
      List.of(
          "needs",
          "when",
          "optional",
          "recoverable",
          "if",
          "for-each",
          "at-most",
          "fail-fast",
          "item-of",
          "produces",
          "dataset-kind",
          "dataset-key",
          "explicit-datasets",
          "descriptions",
          "reads",
          "renamed-from",
          "description",
          "group",
          "strict-references",
          "typed-values");

  /** The most actions that an error message lists as accepting a key. */
  private static final int NAMED_ACTIONS_MAX = 3;

  /** A set of keys that several task kinds accept, with the error text for other keys. */
  private enum Group {
    PROGRAM(
        Group.PROCESS
            + " repeat artifacts-accumulate checks sends own-event-ids reads-vars sets-vars secret-outputs",
        ""),
    REPLICATE(
        "into protect-table checks datasource setup env secrets secret-files identity workdir retries timeout on-timeout pool priority grace resources limits runs-on container pod-template",
        "\"replicate\""),
    CHECKS(
        "datasource setup env secrets secret-files identity workdir retries timeout pool priority resources limits runs-on container pod-template",
        "\"checks\" alone"),
    QUERY(Group.PROCESS + " setup parallel retry", "\"wait-for\""),
    EXTENSION(
        "tears-down discards-work env secrets secret-files workdir artifacts artifacts-from artifacts-always retries timeout on-timeout repeat artifacts-accumulate pool priority grace resources runs-on exit-codes state state-key backfill-state sends own-event-ids secret-outputs",
        "this type of task"),
    CALL("params", "\"job\"; set it in the tasks of that job"),
    WAIT(
        "tears-down discards-work timeout on-timeout runs-on",
        "\"wait-for\", which starts no program"),
    DELAY("tears-down discards-work runs-on", "a delay");

    private static final String PROCESS =
        "tears-down discards-work datasource env secrets secret-files identity workdir artifacts artifacts-from artifacts-always retries"
            + " timeout on-timeout exit-codes state state-key backfill-state pool priority grace resources limits runs-on container pod-template";

    private final String keys;
    private final String conflict;

    Group(String keys, String conflict) {
      this.keys = keys;
      this.conflict = conflict;
    }
  }

  /** The action's job file key. For {@link #EXTENSION}, a space-separated list of keys. */
  private final String action;

  private final String selector;
  private final Group group;
  private final String keys;
  private final String notInherited;

  /**
   * Declares a kind.
   *
   * @param selector distinguishes kinds with the same action: a key inside {@code wait-for}, a task
   *     key and value, or empty
   * @param more the keys that it accepts besides those of its group
   * @param notInherited the keys that it accepts, but does not get from {@code defaults}
   */
  TaskKind(
      Key<TaskSpec, ?> action, String selector, Group group, String more, String notInherited) {
    this(action.name(), selector, group, more, notInherited);
  }

  TaskKind(String actions, String selector, Group group, String more, String notInherited) {
    this.action = actions;
    this.selector = selector;
    this.group = group;
    this.keys = " " + group.keys + " " + more + " ";
    this.notInherited = " " + notInherited + " ";
  }

  /** Determines a task's kind from its YAML. If several kinds match, the first wins. */
  public static Optional<TaskKind> of(Fields task) {
    return Stream.of(values())
        .filter(kind -> kind.actions().stream().anyMatch(task::has))
        .filter(
            kind ->
                kind != DETACHED_JOB
                    || task.node("wait")
                        .filter(node -> node.text().equalsIgnoreCase("false"))
                        .isPresent())
        .filter(
            kind ->
                kind != AWAITED_JOB
                    || task.node("separate")
                        .filter(node -> node.text().matches("(?i)true|yes|y|on"))
                        .isPresent())
        // A "wait-for" without a target counts as FILE, whose parser reports the error.
        .filter(
            kind ->
                kind.target().isEmpty()
                    || kind == FILE
                    || task.hasInside(kind.action, kind.target()))
        .findFirst();
  }

  /** Never {@link #QUERY}, because {@code wait-for: sql} is stored as a repeating SQL task. */
  public static TaskKind of(Action action) {
    return switch (action) {
      case Action.Command _, Action.Sync _, Action.Loop _ -> COMMAND;
      case Action.Script _ -> SCRIPT;
      case Action.Python _ -> PYTHON;
      case Action.Dbt _ -> DBT;
      case Action.Sql _ -> SQL;
      case Action.Checks _ -> CHECKS;
      case Action.Copy copy ->
          copy.loadsFile() ? LOAD : copy.target().replicates() ? REPLICATE : SQL;
      case Action.Fake _ -> FAKE;
      case Action.Extension _ -> EXTENSION;
      case Action.DetachedJob _ -> DETACHED_JOB;
      case Action.AwaitedJob _ -> AWAITED_JOB;
      case Action.NestedJob _ -> NESTED_JOB;
      case Action.Delay _ -> DELAY;
      case Action.Until _ -> TIME;
      case Action.Approval _ -> APPROVAL;
      case Action.DatasetWait _ -> DATASET_WAIT;
      case Action.Probe probe -> probe.url().isEmpty() ? FILE : URL;
    };
  }

  /** Reads the action. {@code wait-for} is read later, as it depends on the other settings. */
  public Action read(Fields fields, Fields job, String namespace) {
    return switch (this) {
      case COMMAND -> command(fields);
      case SCRIPT -> new Action.Script(TaskKeys.SCRIPT.get(fields));
      case PYTHON, DBT -> PythonKeys.read(fields, job);
      case SQL, QUERY -> sql(fields);
      case CHECKS ->
          CheckKeys.read(fields, TaskKeys.DATASOURCE.get(fields), TaskKeys.SETUP.get(fields));
      case LOAD -> CopySpec.LOAD;
      case REPLICATE ->
          new Action.Sql(
              Replication.PROGRAM, TaskKeys.DATASOURCE.get(fields), TaskKeys.SETUP.get(fields));
      case EXTENSION -> ExtensionKeys.read(fields);
      case FAKE -> new Action.Fake(TaskKeys.FAKE.get(fields));
      case NESTED_JOB, DETACHED_JOB, AWAITED_JOB -> call(fields, namespace);
      case DELAY, TIME, APPROVAL, DATASET_WAIT, URL, FILE -> new Action.Probe("", "", "", 0);
    };
  }

  private static Action command(Fields fields) {
    Optional<List<String>> argv = TaskKeys.COMMAND.find(fields);
    if (argv.isPresent() && (argv.get().isEmpty() || argv.get().getFirst().isEmpty())) {
      TaskKeys.COMMAND.reject(fields, "must start with a program name");
    }
    return argv.map(ActionCodec::ofCommand).orElse(new Action.Script(""));
  }

  private static Action sql(Fields fields) {
    return new Action.Sql(
        fields.holds(TaskKeys.SQL.name(), YamlNode.Mapping.class)
            ? "-- The program is in a file."
            : fields.text(TaskKeys.SQL.name(), Bounds.PROGRAM_BYTES_MAX).orElse(""),
        TaskKeys.DATASOURCE.get(fields),
        TaskKeys.SETUP.get(fields),
        TaskKeys.PARALLEL.get(fields),
        TaskKeys.RETRY.get(fields).equals("statement"));
  }

  private static Action call(Fields fields, String namespace) {
    if (TaskKeys.WHEN.node(fields).filter(rule -> rule.text().equals("always")).isPresent()) {
      TaskKeys.WHEN.reject(
          fields,
          "cannot be \"always\" with \"job\", because a cancelled run starts no nested job; use all-done");
    }
    String name = FullName.in(namespace, TaskKeys.JOB.get(fields));
    Map<String, String> params = TaskKeys.params(fields);
    boolean separate = TaskKeys.SEPARATE.get(fields);
    if (!TaskKeys.WAIT.get(fields)) {
      return new Action.DetachedJob(name, params);
    }
    return separate ? new Action.AwaitedJob(name, params) : new Action.NestedJob(name, params);
  }

  public String action() {
    return action;
  }

  /** The job file keys that select this kind. Only {@link #EXTENSION} can have several. */
  public List<String> actions() {
    return action.isEmpty() ? List.of() : List.of(action.split(" ", -1));
  }

  /** The key inside {@code wait-for} that selects this kind, or empty. */
  public String target() {
    return action.equals(TaskKeys.WAIT_FOR.name()) ? selector : "";
  }

  /** How a job file selects this kind, such as {@code wait-for: delay}. */
  public String title() {
    return selector.isEmpty() ? action : action + (target().isEmpty() ? ", " : ": ") + selector;
  }

  public boolean accepts(Key<TaskSpec, ?> key) {
    return (this == EXTENSION ? actions().contains(key.name()) : key.name().equals(action))
        || COMMON.contains(key.name())
        || keys.contains(" " + key.name() + " ");
  }

  public boolean inherits(Key<TaskSpec, ?> key) {
    return accepts(key)
        && TaskKeys.DEFAULTS.keys().contains(key)
        && !notInherited.contains(" " + key.name() + " ");
  }

  /** Reports each key of the task that this kind does not accept. */
  public void rejectOthers(Fields task) {
    String own = actions().stream().filter(task::has).findFirst().orElse(action);
    for (Key<TaskSpec, ?> key : TaskKeys.TABLE.keys()) {
      if (!key.isIn(task) || key.name().equals(own)) {
        continue;
      }
      if (TaskKeys.ACTIONS.contains(key)) {
        key.reject(task, "conflicts with \"" + own + "\"; a task has only one action");
      } else if (!accepts(key)) {
        key.reject(task, whyNot(key));
      }
    }
  }

  private String whyNot(Key<TaskSpec, ?> key) {
    List<String> actions =
        Stream.of(values())
            .filter(kind -> kind.accepts(key) && kind != QUERY && kind != CHECKS)
            .flatMap(kind -> kind.actions().stream())
            .filter(
                name -> TaskKeys.TABLE.offered().stream().anyMatch(own -> own.name().equals(name)))
            .filter(
                name ->
                    !key.equals(TaskKeys.INTO)
                        || !EXTENSION.actions().contains(name)
                        || ExtensionKeys.resultOf(name).isPresent())
            .map(name -> "\"" + name + "\"")
            .distinct()
            .toList();
    if (actions.size() > NAMED_ACTIONS_MAX && !group.conflict.isEmpty()) {
      return "cannot be used with " + group.conflict;
    }
    String first = String.join(", ", actions.subList(0, actions.size() - 1));
    return "requires "
        + (first.isEmpty() ? "" : first + " or ")
        + actions.getLast()
        + (key.equals(TaskKeys.PARAMS)
            ? "; declare the job's own parameters at the top level"
            : "");
  }
}
