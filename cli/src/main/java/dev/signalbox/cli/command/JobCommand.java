package dev.signalbox.cli.command;

import com.google.protobuf.Message;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobVersion;
import dev.signalbox.api.v1.KeptJob;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListJobsResponse;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.text.ProtoJson;
import dev.signalbox.jobfile.JobSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code signalbox job}: the jobs that the cluster keeps. */
@Command(
    name = "job",
    customSynopsis = {"Usage: signalbox job ACTION [OPTIONS] [ARGS]", ""},
    description = {
      "Keeps jobs under their names: each change is a version, with who made it and when.",
      "",
      "Write a job file, apply it, run it by its name from anywhere:",
      "  signalbox job apply nightly.yaml",
      "  signalbox run nightly -p day=2026-01-31",
      ""
    },
    footer = {"", "Each action has --help with examples."})
final class JobCommand extends CommandGroup {
  private static final String JOB = "The job's name.";

  private final ProcessContext context;

  JobCommand(ProcessContext context) {
    this.context = context;
  }

  // ---- changing ------------------------------------------------------------------------------

  @Command(
      name = "apply",
      sortOptions = false,
      description = {
        "Makes the kept jobs be as files say: all of them or, if anything is wrong, none.",
        "",
        "What is so already stays at its version, so that it is safe to repeat.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  signalbox job apply nightly.yaml",
        "  signalbox job apply jobs/ --prune          the directory is all there is",
        "  signalbox job apply jobs/ -n team-a        for files that say no namespace"
      })
  int apply(@Mixin JobFiles files, @Mixin TargetOptions target) {
    return change(
        target,
        true,
        session -> files.send(context, session, (stub, request) -> stub.apply(request)));
  }

  @Command(
      name = "plan",
      sortOptions = false,
      description = {"Shows what apply would change, and changes nothing.", ""},
      footer = {
        "",
        "Examples:",
        "  signalbox job plan jobs/ --prune",
        "  signalbox job plan jobs/ --json | jq '.changes | length'"
      })
  int plan(@Mixin JobFiles files, @Mixin TargetOptions target) {
    return change(
        target,
        false,
        session -> files.send(context, session, (stub, request) -> stub.plan(request)));
  }

  @Command(
      name = "rollback",
      sortOptions = false,
      description = {"Makes a job as it was: an earlier document becomes its next version.", ""},
      footer = {
        "",
        "Examples:",
        "  signalbox job rollback nightly",
        "  signalbox job rollback nightly --to 3"
      })
  int rollback(
      @Parameters(paramLabel = "JOB", description = JOB) String job,
      @Option(
              names = "--to",
              paramLabel = "VERSION",
              defaultValue = "0",
              description = "Default: the version before this one.")
          int to,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    String name = namespace.job(context, job);
    return change(
        target,
        true,
        session -> {
          int version = to == 0 ? before(get(session, name, 0)) : to;
          ApplyJobsRequest request =
              ApplyJobsRequest.newBuilder()
                  .addDocuments(get(session, name, version).getDocument())
                  .setAuthor(JobFiles.author(context))
                  .build();
          return session.jobs(stub -> stub.apply(request));
        });
  }

  private static int before(KeptJob job) {
    return job.getVersionsList().stream()
        .map(JobVersion::getNumber)
        .skip(1)
        .findFirst()
        .orElseThrow(
            () ->
                CliException.usage(
                    "SB-CLI-411: nothing is kept of "
                        + job.getName()
                        + " before version "
                        + job.getVersion()));
  }

  @Command(
      name = "delete",
      sortOptions = false,
      description = {"Keeps a job no more. Its runs go on.", ""},
      footer = {"", "Example:", "  signalbox job delete nightly"})
  int delete(
      @Parameters(paramLabel = "JOB", description = JOB) String job,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    DeleteJobRequest request =
        DeleteJobRequest.newBuilder().setJob(namespace.job(context, job)).build();
    return change(target, true, session -> session.jobs(stub -> stub.delete(request)));
  }

  private int change(
      TargetOptions target, boolean done, Function<Session, ApplyJobsResponse> call) {
    try (Session session = Session.open(context, target)) {
      ApplyJobsResponse response = call.apply(session);
      return print(target, response, text().changes(response, done));
    }
  }

  @Command(
      name = "schema",
      description = {"Prints what a job file may have, as a JSON Schema for editors.", ""},
      footer = {
        "",
        "Example, for the YAML support of most editors:",
        "  signalbox job schema >job.schema.json",
        "  and as the first line of a job file:",
        "  # yaml-language-server: $$schema=job.schema.json"
      })
  int schema() {
    context.terminal().printOut(JobSchema.text());
    return ExitCode.SUCCEEDED;
  }

  @Command(
      name = "pause",
      sortOptions = false,
      description = {"Lets the job's next runs wait until it is resumed. What runs goes on.", ""},
      footer = {"", "Example:", "  signalbox job pause nightly"})
  int pause(
      @Parameters(paramLabel = "JOB", description = JOB) String job,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    return pause(target, namespace.job(context, job), false);
  }

  @Command(
      name = "resume",
      sortOptions = false,
      description = {"Lets the runs of a paused job go on.", ""},
      footer = {"", "Example:", "  signalbox job resume nightly"})
  int resume(
      @Parameters(paramLabel = "JOB", description = JOB) String job,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    return pause(target, namespace.job(context, job), true);
  }

  private int pause(TargetOptions target, String job, boolean resume) {
    PauseJobRequest request = PauseJobRequest.newBuilder().setJob(job).setResume(resume).build();
    try (Session session = Session.open(context, target)) {
      KeptJob paused = session.jobs(stub -> stub.pause(request));
      return print(target, paused, job + (resume ? " goes on\n" : " is paused\n"));
    }
  }

  // ---- looking -------------------------------------------------------------------------------

  @Command(
      name = "list",
      sortOptions = false,
      description = {"Lists the kept jobs by name.", ""},
      footer = {
        "",
        "Examples:",
        "  signalbox job list",
        "  signalbox job list -n team-a",
        "  signalbox job list --json | jq -r .name"
      })
  int list(@Mixin NamespaceOption namespace, @Mixin TargetOptions target) {
    try (Session session = Session.open(context, target)) {
      List<KeptJob> jobs = all(session, namespace.given(context));
      if (target.json) {
        jobs.forEach(job -> context.terminal().printOut(ProtoJson.line(job) + "\n"));
      } else {
        context.terminal().printOut(jobs.isEmpty() ? "no jobs\n" : text().list(jobs));
      }
      return ExitCode.SUCCEEDED;
    }
  }

  private static List<KeptJob> all(Session session, String namespace) {
    List<KeptJob> jobs = new ArrayList<>();
    String next = "";
    do {
      ListJobsRequest page =
          ListJobsRequest.newBuilder().setNamespace(namespace).setPageToken(next).build();
      ListJobsResponse found = session.jobs(stub -> stub.list(page));
      jobs.addAll(found.getJobsList());
      next = found.getNextPageToken();
    } while (!next.isEmpty());
    return jobs;
  }

  @Command(
      name = "get",
      sortOptions = false,
      description = {"Prints a job's document.", ""},
      footer = {
        "",
        "Examples:",
        "  signalbox job get nightly >nightly.yaml",
        "  signalbox job get nightly --version 3"
      })
  int get(
      @Parameters(paramLabel = "JOB", description = JOB) String job,
      @Option(
              names = "--version",
              paramLabel = "N",
              defaultValue = "0",
              description = "As it was then. Default: the newest.")
          int version,
      @Option(
              names = "--into",
              paramLabel = "DIR",
              description = "Write it there, with its assets.")
          @Nullable Path into,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    try (Session session = Session.open(context, target)) {
      KeptJob found = get(session, namespace.job(context, job), version);
      if (into != null) {
        return write(session, found, context.directory().resolve(into).normalize());
      }
      String text = found.getDocument().getText();
      return print(target, found, text.endsWith("\n") ? text : text + "\n");
    }
  }

  private int write(Session session, KeptJob job, Path to) {
    try {
      Path file = JobExport.write(session, to, job.getName(), job.getDocument());
      context.terminal().printOut(file + "\n");
      return ExitCode.SUCCEEDED;
    } catch (IOException e) {
      throw unwritable(to, e);
    }
  }

  private static CliException unwritable(Path directory, IOException e) {
    return new CliException(
        ExitCode.USAGE, "SB-CLI-408: cannot write to " + directory + ": " + e.getMessage(), e);
  }

  @Command(
      name = "history",
      sortOptions = false,
      description = {"Lists a job's versions, newest first.", ""},
      footer = {"", "Example:", "  signalbox job history nightly"})
  int history(
      @Parameters(paramLabel = "JOB", description = JOB) String job,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    try (Session session = Session.open(context, target)) {
      KeptJob found = get(session, namespace.job(context, job), 0);
      return print(target, found, text().history(found));
    }
  }

  @Command(
      name = "export",
      sortOptions = false,
      description = {
        "Writes the documents of all kept jobs into a directory, a file for each.",
        ""
      },
      footer = {"", "Example:", "  signalbox job export jobs/"})
  int export(
      @Parameters(paramLabel = "DIR", description = "Made if it is not there.") Path directory,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    Path to = context.directory().resolve(directory).normalize();
    Map<String, List<String>> elsewhere = new TreeMap<>();
    try (Session session = Session.open(context, target)) {
      List<KeptJob> jobs = all(session, namespace.given(context));
      Files.createDirectories(to);
      for (KeptJob job : jobs) {
        String name = job.getName();
        JobDocument document = get(session, name, 0).getDocument();
        Path file = JobExport.write(session, to, name, document);
        if (!List.of("", String.valueOf(file.getParent())).contains(document.getDirectory())) {
          elsewhere.computeIfAbsent(document.getDirectory(), any -> new ArrayList<>()).add(name);
        }
      }
      context.terminal().printErr(JobText.elsewhere(elsewhere));
      context.terminal().printOut(jobs.size() + " jobs written to " + directory + "\n");
      return ExitCode.SUCCEEDED;
    } catch (IOException e) {
      throw unwritable(directory, e);
    }
  }

  private static KeptJob get(Session session, String job, int version) {
    GetJobRequest request = GetJobRequest.newBuilder().setJob(job).setVersion(version).build();
    return session.jobs(stub -> stub.get(request));
  }

  private JobText text() {
    return new JobText(context.terminal(), context.clock());
  }

  private int print(TargetOptions target, Message message, String text) {
    context.terminal().printOut(target.json ? ProtoJson.document(message) + "\n" : text);
    return ExitCode.SUCCEEDED;
  }
}
