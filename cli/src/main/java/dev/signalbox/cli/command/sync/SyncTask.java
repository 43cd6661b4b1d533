package dev.signalbox.cli.command.sync;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.cli.command.importer.ImportExtension;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.source.CommitFiles;
import dev.signalbox.cli.source.JobFiles;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.VariableReferences;
import dev.signalbox.core.registry.GitSync;
import dev.signalbox.core.warning.LogWarning;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.files.FileSet;
import dev.signalbox.jobfile.yaml.JsonWriter;
import dev.signalbox.spi.Extensions;
import dev.signalbox.wire.BlobMessages;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The task of a git sync. It packages a commit's jobs for the server, and calls no API. */
public record SyncTask(ProcessContext context, GitSync sync) {
  /** The environment variable with the commit and path that the last successful run applied. */
  static final String APPLIED = "SYNC_APPLIED";

  static final String RUN_KIND = "SYNC_RUN_KIND";

  /** If this variable names a Python interpreter, the sync's path is a DAG directory to import. */
  static final String AIRFLOW_PYTHON = "SYNC_AIRFLOW_PYTHON";

  static final String AIRFLOW_VERSION = "SYNC_AIRFLOW_VERSION";
  static final String ACCEPT_PROBLEMS = "SYNC_ACCEPT_PROBLEMS";

  static final String SKIP_BROKEN = "SYNC_SKIP_BROKEN";
  private static final int IDENTITY_CHARS_MAX = 8_000;
  private static final int WARNINGS_MAX = 20;

  /** The first import's time, stored so that later ones do not move the Airflow cutover. */
  static final String IMPORTED_SINCE = "SYNC_IMPORTED_SINCE";

  public void run(boolean allowLocal) throws IOException, InterruptedException {
    Optional<String> problem = sync.problem();
    if (problem.isPresent()) {
      throw invalid(problem.get());
    }
    if (context.variable("SIGNALBOX_VALUES", "").isEmpty()) {
      throw invalid("only the task of a sync runs this command; use: signalbox job sync");
    }
    if (sync.isLocal() && !allowLocal) {
      throw invalid(
          "the namespace's policy does not allow a repository on the server's disk; use an https or ssh URL");
    }
    Path scratch = context.directory();
    // Fails if the directory exists, because it could contain an older commit's jobs.
    Files.createDirectory(scratch.resolve(GitSync.PACK));
    GitRemote remote = new GitRemote(context, sync, scratch);
    GitRemote.Head head = remote.head();
    String commit = head.commit();
    String since = importedSince();
    List<String> outputs = new ArrayList<>();
    String applied = context.variable(APPLIED, "");
    List<String> read = variablesIn(applied);
    if (context.variable(RUN_KIND, "").equals("scheduled")
        && applied.equals(identity(commit, read))) {
      log("commit " + commit + " is already applied");
    } else {
      Path checkout = Files.createDirectory(scratch.resolve("repository"));
      commit = remote.checkOut(head, checkout);
      log("fetched commit " + commit);
      outputs.add(GitSync.AUTHOR + "=" + remote.describe(commit, "%an"));
      outputs.add(GitSync.SUBJECT + "=" + remote.describe(commit, "%s"));
      // Code that searches for the repository's root must find it as in a developer's checkout.
      Files.createDirectory(checkout.resolve(".git"));
      List<Warning> warnings = new ArrayList<>();
      ImportExtension.CommitDags imported =
          pack(checkout, commit, since, note -> log(note, warnings));
      warnings.stream().limit(WARNINGS_MAX).forEach(each -> outputs.add(each.outputLine()));
      read = imported.read();
      if (!imported.heldBack().isEmpty()) {
        outputs.addAll(reportHeldBack(imported.heldBack()));
      }
    }
    outputs.addAll(List.of(GitSync.COMMIT + "=" + commit, "applied=" + identity(commit, read)));
    if (importsDags()) {
      outputs.add("imported_since=" + since);
    }
    Files.write(Path.of(context.variable("SIGNALBOX_VALUES", "")), outputs);
  }

  /** It has the variables that shape the DAGs, so that a change of one causes a new import. */
  private String identity(String commit, List<String> read) {
    String own = commit + ":" + sync.path();
    if (read.isEmpty()) {
      return own;
    }
    Map<String, String> values = new TreeMap<>(context.environment());
    // Too many names for the task's state stand for all variables.
    boolean isAll = read.contains("*") || String.join(",", read).length() > IDENTITY_CHARS_MAX;
    String prefix = VariableReferences.ENVIRONMENT;
    values
        .keySet()
        .removeIf(
            key ->
                !key.startsWith(prefix)
                    || !(isAll || read.contains(key.substring(prefix.length()))));
    String hash = Hashes.sha256Hex(JsonWriter.of(values).getBytes(StandardCharsets.UTF_8));
    return own + " reads " + (isAll ? "*" : String.join(",", read)) + " " + hash;
  }

  private static List<String> variablesIn(String identity) {
    Matcher names = Pattern.compile(" reads (\\S+) \\w{64}$").matcher(identity);
    return names.find() ? List.of(names.group(1).split(",", -1)) : List.of();
  }

  private boolean importsDags() {
    return !context.variable(AIRFLOW_PYTHON, "").isEmpty();
  }

  private String importedSince() {
    String stored = context.variable(IMPORTED_SINCE, "none");
    return stored.equals("none")
        ? context.clock().instant().truncatedTo(ChronoUnit.SECONDS).toString()
        : stored;
  }

  /** Writes the request that applies the commit. */
  private ImportExtension.CommitDags pack(
      Path checkout, String commit, String since, Consumer<String> notes)
      throws IOException, InterruptedException {
    var inCheckout =
        new ProcessContext(
            forRepositoryCode(),
            checkout,
            context.input(),
            context.terminal(),
            context.clock(),
            List.of(),
            context.nodes());

    String namespace = FullName.namespace(context.variable("SIGNALBOX_JOB", ""));
    CommitFiles files = CommitFiles.in(checkout, JobRules.in(context.environment()), notes);
    ImportExtension.CommitDags imported = ImportExtension.CommitDags.NOTHING;
    try {
      if (importsDags()) {
        var settings =
            new ImportExtension.SyncSettings(
                context.variable(AIRFLOW_PYTHON, ""),
                context.variable(AIRFLOW_VERSION, ""),
                since,
                !context.variable(ACCEPT_PROBLEMS, "").isEmpty(),
                !context.variable(SKIP_BROKEN, "").isEmpty());
        imported =
            Extensions.require(ImportExtension.class)
                .airflowCommit(inCheckout, settings, sync.path(), namespace, this::log);
        files.addGenerated(checkout.resolve(ImportExtension.SYNCED_JOBS));
      }
      var jobs =
          new JobFiles.Checkout(importsDags() ? ImportExtension.SYNCED_JOBS : sync.path(), files);
      var request =
          ApplyJobsRequest.newBuilder()
              .addAllDocuments(
                  JobFiles.confined(inCheckout, jobs, namespace, this::store, this::log));
      Files.write(context.directory().resolve(GitSync.REQUEST), request.build().toByteArray());
      return imported;
    } catch (CliException e) {
      // A failed task's last output line becomes the message of its run and alert. Print all
      // problems first, then fail with a one-line summary.
      List<String> problems = e.line().replace(checkout.toString(), ".").lines().toList();
      context.terminal().printErr(String.join("\n", problems) + "\n");
      throw invalid("commit %.12s was not applied: %s".formatted(commit, problems.getFirst()));
    }
  }

  /** The environment without git credentials: compiling Python job files runs their code. */
  private Map<String, String> forRepositoryCode() {
    Map<String, String> variables = new TreeMap<>(context.environment());
    variables
        .keySet()
        .removeAll(List.of(GitRemote.TOKEN, GitRemote.KEY_FILE, "SIGNALBOX_VALUES", "VIRTUAL_ENV"));
    variables.put(
        "SYNC_PROJECT_NAME",
        sync.url().replaceFirst("/*(\\.git)?/*$", "").replaceFirst(".*[/:]", ""));
    return variables;
  }

  private dev.signalbox.api.v1.Blob store(FileSet files) throws IOException {
    Blob archive = files.blob();
    try (OutputStream out =
        new BufferedOutputStream(
            Files.newOutputStream(
                context.directory().resolve(GitSync.PACK).resolve(archive.sha256())))) {
      files.writeTo(out);
    }
    return BlobMessages.of(archive);
  }

  private void log(String line) {
    context.terminal().printOut(line + "\n");
    context.terminal().flush();
  }

  private void log(String note, List<Warning> warnings) {
    log(LogWarning.shown(note));
    LogWarning.in(note).ifPresent(warnings::add);
  }

  static CliException invalid(String problem) {
    return CliException.usage(ErrorCode.SYNC_INVALID, problem);
  }

  /** Logs the reasons, and returns the lines for the outputs file. */
  private List<String> reportHeldBack(List<String> reasons) {
    WarningCode code = WarningCode.SYNC_HELD_BACK;
    reasons.forEach(reason -> log(LogWarning.shown(code.prefix() + "held back: " + reason)));
    String all = Bounds.message(String.join("; ", reasons).replaceAll("\\p{Cntrl}", " "));
    return List.of(GitSync.HELD_BACK + "=" + all, code.of("held back: " + all).outputLine());
  }
}
