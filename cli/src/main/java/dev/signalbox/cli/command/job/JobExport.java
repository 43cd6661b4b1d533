package dev.signalbox.cli.command.job;

import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.SessionBlobs;
import dev.signalbox.core.job.FullName;
import dev.signalbox.files.Archives;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.ProjectAssets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Exports registered jobs as files that can be applied again. */
final class JobExport {
  private JobExport() {}

  /**
   * Writes a job's document and returns the job file. A job with assets gets its own directory,
   * because other jobs may have assets of the same name.
   */
  static Path write(Session session, Path to, String job, JobDocument document) throws IOException {
    Path place = to.resolve(JobFile.fileName(job));
    if (document.getAssetsCount() > 0 || document.hasAssetArchive()) {
      place = to.resolve(job).resolve(JobFile.fileName(FullName.name(job)));
    }
    Path directory = Objects.requireNonNull(place.getParent());
    Optional<ProjectAssets> project = ProjectAssets.of(document.getText());
    if (project.isPresent()) {
      // The assets' root is relative to the job file, such as "../..". Put the job file one
      // directory deeper for each "..", so that the assets stay inside the export directory.
      Path root = Path.of(project.get().root()).normalize();
      for (Path name : root) {
        directory = name.toString().equals("..") ? directory.resolve("jobs") : directory;
      }
      place = directory.resolve(place.getFileName());
      directory = directory.resolve(root).normalize();
    }
    Files.createDirectories(Objects.requireNonNull(place.getParent()));
    Files.writeString(place, document.getText());
    for (var asset : Map.copyOf(document.getAssetsMap()).entrySet()) {
      Path file = directory.resolve(asset.getKey());
      Files.createDirectories(Objects.requireNonNull(file.getParent()));
      Files.write(file, asset.getValue().toByteArray());
    }
    if (document.hasAssetArchive()) {
      InputStream archive = new SessionBlobs(session).open(document.getAssetArchive());
      Archives.extract(archive, directory, _ -> true, Archives.Check.NONE);
    }
    return place;
  }
}
