package dev.signalbox.cli.source;

import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.cli.paths.LocalPaths;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.jobfile.JobFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Uploads a job's files, and warns about those that will be missing where it runs. */
final class JobUpload {
  private final ProcessContext context;
  private final Session session;
  private final Destination destination;
  private final JobFiles.Archiver uploader;
  private final Set<String> shownWarnings = new HashSet<>();
  private final Map<String, JobUpload> byNamespace = new HashMap<>();

  JobUpload(ProcessContext context, Session session, Destination destination) {
    this.context = context;
    this.session = session;
    this.destination = destination;
    this.uploader = AssetFiles.uploader(session).once();
  }

  Destination destination() {
    return destination;
  }

  /** Returns the uploader for the job's namespace, which decides whether local paths work. */
  JobUpload forFile(InputFile file, String name) {
    if (!destination.seesFiles() || !session.isSecured()) {
      return this;
    }
    var defaults = new JobFile.Defaults(name, file.directory(), file.assets());
    return file.parse(defaults) instanceof JobFile.Result.Good good
        ? byNamespace.computeIfAbsent(
            FullName.namespace(good.spec().name()),
            namespace ->
                new JobUpload(context, session, destination.forNamespace(session, namespace)))
        : this;
  }

  JobDocument document(String text, String name, Path directory, AssetFiles assets) {
    JobDocument.Builder document = JobDocument.newBuilder().setText(text).setName(name);
    if (!assets.isIsolated()) {
      document.setDirectory(destination.directory(directory)).setWorker(destination.worker());
    }
    return assets.addTo(document, uploader).build();
  }

  void warnOfIgnoredFiles(AssetFiles assets, String file) {
    assets
        .ignoredFilesWarning()
        .ifPresent(text -> session.link().notice("warning: " + file + ": " + text));
  }

  /** Whether tasks may run on other machines, so that {@link #warn} may report something. */
  boolean hasOtherMachines() {
    return !destination.seesFiles() || !destination.worker().isEmpty();
  }

  /** Warns about files that may be missing. {@code file} is empty if there is no job file. */
  void warn(JobSpec job, AssetFiles assets, String file) {
    Path directory = assets.root();
    String prefix = "warning: " + (file.isEmpty() ? "" : file + ": ");
    if (!destination.seesFiles() || assets.isIsolated()) {
      Optional<Path> home =
          Optional.of(context.variable("HOME", "")).filter(text -> !text.isEmpty()).map(Path::of);
      LocalPaths paths = new LocalPaths(directory, home, assets.names(), !file.isEmpty());
      if (assets.isProject()) {
        paths.setProject(!hasOtherMachines());
      } else if (!hasOtherMachines()) {
        paths.setRunsHere();
      }
      paths.warnings(job).forEach(warning -> session.link().notice(prefix + warning));
    } else if (!destination.worker().isEmpty() && !file.isEmpty()) {
      String warning = ofOneMachine(job, directory);
      if (shownWarnings.add(warning)) {
        session.link().notice("warning: " + warning);
      }
    }
  }

  private String ofOneMachine(JobSpec job, Path directory) {
    boolean fails =
        !destination.hasDefaultDatabase()
            && job.allTasks().stream().anyMatch(Datasource::usesDefault);
    return "tasks without runs-on use %s, so they run only on this machine (%s).%s To run them anywhere, specify the server's network address with --server"
        .formatted(
            directory,
            destination.worker(),
            fails
                ? " SQL on the default database runs elsewhere, and needs that directory there."
                : "");
  }
}
