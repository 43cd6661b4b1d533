package dev.signalbox.cli.source;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.Blob;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.cli.connect.OldServer;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.files.FileSet;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.JobHints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command-line arguments that select job files and control how they are applied. */
public final class JobFiles {
  /** Larger requests are compressed. */
  private static final int PLAIN_BYTES_MAX = 1024 * 1024;

  private static final int PROBLEMS_SHOWN = 50;

  @Parameters(
      arity = "1..*",
      paramLabel = "PATH",
      description =
          "Job files, or directories to search recursively for .yaml and .yml files and Python jobs.")
  private List<String> paths = new ArrayList<>();

  @Option(
      names = "--prune",
      description = "Delete the namespace's registered jobs that are not in these files.")
  private boolean prune;

  @Mixin private NamespaceOption namespace = new NamespaceOption();

  /** Stores large assets. */
  @FunctionalInterface
  public interface Archiver {
    Blob store(FileSet files) throws IOException;

    /** Stores each set of files once, however many jobs share it. */
    default Archiver once() {
      Map<Map<String, Path>, Blob> stored = new HashMap<>();
      return files -> {
        Map<String, Path> sources = files.sources();
        Blob archive = stored.get(sources);
        if (archive == null) {
          archive = store(files);
          stored.put(sources, archive);
        }
        return archive;
      };
    }
  }

  /** The job files' directory in a checkout. Without a commit, .gitignore selects the files. */
  public record Checkout(String path, @Nullable CommitFiles commit) {}

  /**
   * Reads the jobs of an untrusted checkout, which is the context's directory. Nothing outside it,
   * or in .git, is read.
   *
   * @throws CliException with all problems, also if there is no job
   */
  public static List<JobDocument> confined(
      ProcessContext context,
      Checkout checkout,
      String namespace,
      Archiver archiver,
      Consumer<String> notices) {
    List<InputFile> files =
        read(
            context,
            List.of(checkout.path()),
            new SourceTree(context.directory(), checkout.commit()),
            notices);
    Map<InputFile, AssetFiles> assets = new LinkedHashMap<>();
    List<String> problems =
        problems(
            files,
            file ->
                new JobFile.Defaults(
                    namespace + "/" + name(file),
                    "",
                    assets.computeIfAbsent(file, InputFile::assets)));
    if (problems.isEmpty()) {
      for (InputFile file : files.stream().filter(ImportCheck::isOn).toList()) {
        ImportCheck.problems(context, file)
            .forEach(each -> problems.add(each.show(file.shownName())));
      }
    }
    if (!problems.isEmpty()) {
      throw CliException.usage(formatProblems(problems));
    }
    List<JobDocument> documents = new ArrayList<>();
    Archiver shared = archiver.once();
    assets.forEach(
        (file, own) -> {
          var document =
              JobDocument.newBuilder()
                  .setText(file.exactText())
                  .setName(namespace + "/" + name(file));
          documents.add(own.addTo(document, shared).build());
        });
    return documents;
  }

  /** Sends the job files. If any is invalid, fails with all their problems. */
  public ApplyJobsResponse send(
      ProcessContext context,
      Session session,
      BiFunction<JobServiceGrpc.JobServiceBlockingStub, ApplyJobsRequest, ApplyJobsResponse> call) {
    List<InputFile> files = read(context, paths, SourceTree.ANYWHERE, session.link()::notice);
    ApplyJobsRequest.Builder request =
        ApplyJobsRequest.newBuilder().setAuthor(author(context)).setPrune(prune);
    JobUpload upload = new JobUpload(context, session, Destination.of(session));

    for (InputFile job : files) {
      printNotices(session, job);
      request.addDocuments(document(context, job, upload, files));
    }

    ApplyJobsRequest whole = compressed(request.build());
    try {
      return session.jobs(stub -> call.apply(stub, whole));
    } catch (CliException rejected) {
      // The server names only jobs. Validate locally to report all problems with file and line.
      List<String> problems =
          rejected.code().filter(code -> code.area().equals("JOB")).isPresent()
              ? problems(context, files)
              : List.of();
      throw problems.isEmpty()
          ? OldServer.explainValidJob(rejected, session.link().describe())
          : CliException.usage(formatProblems(problems));
    }
  }

  /** Prints deprecation notices. A text search comes first, to avoid parsing thousands of files. */
  private static void printNotices(Session session, InputFile file) {
    String text = file.exactText();
    if (text.contains("parallel") || JobHints.mayApply(text)) {
      if (file.parse() instanceof Good good) {
        Deprecations.check(session.link()::notice, file.shownName(), good);
      }
    }
  }

  private JobDocument document(
      ProcessContext context, InputFile file, JobUpload all, List<InputFile> files) {
    String name = namespace.document(context, name(file));
    JobUpload upload = all.forFile(file, name);
    Path directory = Path.of(file.directory());
    AssetFiles assets = file.assets();
    var defaults = new JobFile.Defaults(name, upload.destination().directory(directory), assets);
    boolean mayBeIsolated =
        file.exactText().contains("version") || file.exactText().contains("shared-directory");
    if (upload.hasOtherMachines() || mayBeIsolated || AssetFiles.mayBeNamedIn(file.exactText())) {
      if (JobFile.parse(file.bytes(), defaults) instanceof Good good) {
        upload.warn(good.spec(), assets, file.shownName());
      } else if (AssetFiles.mayBeNamedIn(file.exactText())) {
        // Report the parse errors locally. The failed parse may have collected only some of the
        // assets, and the server could accept the job with files missing.
        List<String> problems = problems(context, files);
        if (!problems.isEmpty()) {
          throw CliException.usage(formatProblems(problems));
        }
      }
    }
    upload.warnOfIgnoredFiles(assets, file.shownName());
    return upload.document(file.exactText(), name, directory, assets);
  }

  /** The default job name from the file's name; empty if that is not a valid job name. */
  private static String name(InputFile file) {
    String last = file.shownName().substring(file.shownName().lastIndexOf('/') + 1);
    return (last.startsWith(file.name() + ".") || last.endsWith(".py")) ? file.name() : "";
  }

  private List<String> problems(ProcessContext context, List<InputFile> files) {
    return problems(
        files,
        file ->
            new JobFile.Defaults(
                namespace.document(context, name(file)), file.directory(), file.assets()));
  }

  private static List<String> problems(
      List<InputFile> files, Function<InputFile, JobFile.Defaults> defaults) {
    List<String> problems = new ArrayList<>();
    Map<String, String> named = new HashMap<>();
    for (InputFile file : files) {
      String shown = file.shownName();
      switch (file.parse(defaults.apply(file))) {
        case Bad bad -> bad.problems().forEach(problem -> problems.add(problem.show(shown)));
        case Good good -> {
          String job = good.spec().name();
          String other = named.putIfAbsent(job, shown);
          if (other != null) {
            problems.add(
                ErrorCode.JOB_DUPLICATE.message(
                    "%s and %s both define the job \"%s\"; give one of them a different \"name\""
                        .formatted(other, shown, job)));
          }
        }
      }
    }
    return problems;
  }

  public static String author(ProcessContext context) {
    return context.variable("USER", System.getProperty("user.name", ""));
  }

  private static String formatProblems(List<String> problems) {
    int more = problems.size() - PROBLEMS_SHOWN;
    String shown =
        String.join("\n", problems.subList(0, Math.min(problems.size(), PROBLEMS_SHOWN)));
    return more > 0 ? shown + "\nand " + more + " more problems; nothing was changed" : shown;
  }

  private static ApplyJobsRequest compressed(ApplyJobsRequest request) {
    if (request.getSerializedSize() <= PLAIN_BYTES_MAX) {
      return request;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      request.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return request.toBuilder()
        .clearDocuments()
        .setGzip(ByteString.copyFrom(bytes.toByteArray()))
        .build();
  }

  /** Reads the files and directories, and returns an input for each job. */
  private static List<InputFile> read(
      ProcessContext context, List<String> paths, SourceTree tree, Consumer<String> notices) {
    List<InputFile> files = new ArrayList<>();
    for (String file : search(context, paths, tree, notices)) {
      boolean named = paths.contains(file);
      for (InputFile input :
          named ? InputFile.read(context, file).documents() : InputFile.found(context, file)) {
        if (input.kind() != InputFile.Kind.JOB) {
          throw CliException.usage(
              ErrorCode.CLI_FILE_TYPE,
              file + " is a SQL program, not a job file; put it in the \"sql\" key of a job file");
        }
        input.confineTo(tree);
        files.add(input);
      }
    }
    if (files.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_FILE_NOT_FOUND,
          "no job files (.yaml or .yml) were found in " + String.join(", ", paths));
    }
    return files;
  }

  private static List<String> search(
      ProcessContext context, List<String> paths, SourceTree tree, Consumer<String> notices) {
    List<String> jobs = new ArrayList<>();

    for (String path : paths) {
      Path place = context.directory().resolve(path).normalize();
      try {
        tree.check(place);
      } catch (IOException e) {
        throw CliException.cannotRead(path, e);
      }
      if (Files.isDirectory(place)) {
        JobDirectory found = JobDirectory.search(place, path, tree);
        jobs.addAll(found.jobs());
        found.notice().ifPresent(notices);
      } else {
        jobs.add(path);
      }
    }
    return jobs;
  }
}
