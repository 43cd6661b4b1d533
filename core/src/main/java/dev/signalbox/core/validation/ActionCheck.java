package dev.signalbox.core.validation;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Probes;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.text.Quoting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The part of a {@link SpecCheck} that depends on the kind of a task. */
record ActionCheck(SpecCheck check, TaskSpec task) {
  void run() {
    switch (task.action()) {
      case Action.Command _, Action.Python _, Action.Dbt _, Action.Sync _, Action.Loop _ ->
          command(ActionCodec.command(task.action()).orElseThrow());
      case Action.Script script -> program(".script", script.text());
      case Action.Database database -> sql(database.sql());
      case Action.Fake fake -> check.text(".fake", fake.script(), Bounds.VALUE_BYTES_MAX);
      case Action.Extension extension -> extension(extension);
      case Action.JobCall call -> call(call);
      case Action.Probe probe -> probe(probe);
      case Action.Until(String time) -> waitWithText(time);
      case Action.Approval approval -> waitWithText(approval.question());
      case Action.DatasetWait wait -> waitWithText(wait.at());
      case Action.Delay _ -> waitWithText("");
    }
  }

  private void command(List<String> argv) {
    check.require(
        !argv.isEmpty() && !argv.getFirst().isEmpty(),
        ".command",
        "it is empty: name a program to run");
    check.atMost(".command", argv.size(), Bounds.ARGV_MAX);
    argv.forEach(argument -> check.text(".command", argument, Bounds.VALUE_BYTES_MAX));
  }

  private void extension(Action.Extension extension) {
    String path = "." + extension.kind();
    check.require(Bounds.isName(extension.kind()), "", "its type is not a valid name");
    check.atMost(path, extension.settings().size(), Bounds.ARGV_MAX);
    ActionCodec.storedTexts(extension)
        .forEach(text -> check.text(path, text, Bounds.VALUE_BYTES_MAX));
  }

  private void program(String path, String text) {
    check.require(!text.isBlank(), path, "it is empty");
    check.text(path, text, Bounds.PROGRAM_BYTES_MAX);
  }

  private void sql(Action.Sql sql) {
    program(".sql", sql.text());
    check.text(".sql.datasource", sql.datasource(), SpecCheck.DATASOURCE_BYTES_MAX);
    check.text(".sql.setup", sql.setup(), Bounds.PROGRAM_BYTES_MAX);
  }

  private void call(Action.JobCall call) {
    check.count(call.name());
    SpecCheck.fullName(".job", call.name())
        .ifPresent(bad -> check.require(false, bad.path(), bad.message()));
    boolean begun = call instanceof Action.NestedJob job && job.begun();
    check.countBytes(call instanceof Action.NestedJob job ? job.assets().bytes() : 0);
    Map<String, String> params = new TreeMap<>(call.params());
    params.keySet().removeIf(ValueNames::isVariable);
    check.variables(".params", params, Bounds.PARAMS_MAX);
    // Check the size of the remaining arguments too. Once a nested job has started, they hold its
    // resolved variables and parameter types. Before that, passing a variable is an error.
    Map<String, String> rest = new TreeMap<>(ActionCodec.arguments(call));
    rest.keySet().removeAll(params.keySet());
    rest.forEach(
        (name, text) -> {
          check.require(
              begun || !ValueNames.isVariable(name),
              ".params",
              "a variable is set with: signalbox variable set");
          check.count(name);
          check.text(".params", text, Bounds.VALUE_BYTES_MAX);
        });
    TaskSpec plain = task.withoutSettings();
    check.require(
        task.equals(
            call instanceof Action.AwaitedJob
                ? plain.withTimeoutMs(task.timeoutMs()).withRetry(task.retry())
                : plain),
        "",
        "a nested job accepts only params, needs and conditions; set other keys in its tasks");
    check.require(
        task.when().rule() != TriggerRule.ALWAYS,
        ".when",
        "a cancelled run starts no nested job; use all-done");
  }

  private void probe(Action.Probe probe) {
    check.text(".waitFor.file", probe.file(), Bounds.PATH_BYTES_MAX);
    check.text(".waitFor.url", probe.url(), Bounds.PATH_BYTES_MAX);
    check.text(".waitFor.contains", probe.contains(), Bounds.VALUE_BYTES_MAX);
    check.require(
        probe.file().isEmpty() != probe.url().isEmpty(), ".waitFor", "set either file or url");
    check.require(
        probe.file().isEmpty() || Probes.isAbsolute(probe.file()),
        ".waitFor.file",
        () -> Quoting.quote(probe.file()) + " is not an absolute path");
    check.require(
        probe.url().isEmpty() || Probes.isUrl(probe.url()),
        ".waitFor.url",
        "write it as https://host/path, without a user or a password");
    check.require(
        probe.contains().isEmpty() || !probe.url().isEmpty(),
        ".waitFor.contains",
        "contains applies only to a url");
    check.duration(".waitFor.every", probe.everyMs());
    check.require(probe.everyMs() >= Probes.EVERY_MS_MIN, ".waitFor.every", "must be at least 1s");
    waitSettings();
  }

  private void waitWithText(String text) {
    // Earlier releases counted three more (empty) strings of a wait task toward the job's size
    // limit. Count their overhead too, so that exactly the same jobs are accepted.
    check.countBytes(3L * Bounds.TEXT_BYTES);
    check.text(".waitFor", text, Bounds.VALUE_BYTES_MAX);
    waitSettings();
  }

  private void waitSettings() {
    check.require(
        task.equals(
            task.withoutSettings()
                .withTimeoutMs(task.timeoutMs())
                .withRunsOn(task.runsOn().toArray(String[]::new))),
        "",
        "a wait-for task accepts only needs, conditions, timeout and runs-on");
  }
}
