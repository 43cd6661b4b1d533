package dev.signalbox.server.service.file;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.signalbox.api.v1.Artifact;
import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.api.v1.ListArtifactsRequest;
import dev.signalbox.api.v1.ListArtifactsResponse;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.ReadBlobResponse;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.files.Archives;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.Download;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.wire.BlobMessages;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Artifacts, and the transfer of blobs. Every method may read a disk or wait. */
public record FileService(
    RunFinder runs, BlobPermits permits, Supplier<Cache<Blob, SortedMap<String, Long>>> indexes) {
  private static final int PAGE_BYTES_MAX = 1024 * 1024;

  /** Limits the archives per page, because listing each may need calls to another server. */
  private static final int PAGE_ARCHIVES_MAX = 200;

  private static final long INDEX_BYTES_MAX = 32 << 20;
  private static final int ENTRY_BYTES = 100;

  public FileService(RunFinder runs, BlobPermits permits) {
    this(runs, permits, Suppliers.memoize(FileService::newCache));
  }

  /** Caches archive indexes, so that each page of a listing does not reread all headers. */
  private static Cache<Blob, SortedMap<String, Long>> newCache() {
    return CacheBuilder.newBuilder()
        .concurrencyLevel(1)
        .expireAfterWrite(Duration.ofMinutes(1))
        .maximumWeight(INDEX_BYTES_MAX)
        .weigher(
            (Blob _, SortedMap<String, Long> files) ->
                files.keySet().stream().mapToInt(name -> name.length() + ENTRY_BYTES).sum())
        .build();
  }

  SortedMap<String, Long> index(Blob archive) {
    SortedMap<String, Long> files = indexes.get().getIfPresent(archive);
    if (files == null) {
      files = rejecting(() -> Archives.list(permits.blobs(), archive));
      indexes.get().put(archive, files);
    }
    return files;
  }

  public void register(OperationTable table) {
    table.blocking(FileServiceGrpc.getListArtifactsMethod(), this::list);
    table.blocking(FileServiceGrpc.getWriteBlobMethod(), this::write);
    table.blocking(FileServiceGrpc.getReadBlobMethod(), this::read);
    new TablePreviews(this).register(table);
    new TaskInputsService(this).register(table);
  }

  public interface Call<T> {
    T run() throws IOException;
  }

  /** Converts blob failures to API errors. */
  public static <T> T rejecting(Call<T> call) {
    try {
      return call.run();
    } catch (BlobPort.Unavailable e) {
      throw ServiceException.of(ErrorCode.Status.UNAVAILABLE, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw ServiceException.of(FileProblem.describe("read or store files", e));
    }
  }

  public WriteBlobResponse write(Caller caller, WriteBlobRequest request) {
    FeatureLevel level = runs.replica().levels().active();
    if (!level.has(Feature.FILES)) {
      throw ApiErrors.rejected(Entry.rejection(level, Feature.FILES));
    }
    return rejecting(() -> permits.write(caller, request));
  }

  public ReadBlobResponse read(Caller caller, ReadBlobRequest request) {
    rejecting(() -> permits.check(caller, request.getBlob()));
    return rejecting(() -> BlobMessages.read(permits.blobs(), request));
  }

  /** A page token is the task and the path of the first artifact that the page has. */
  public ListArtifactsResponse list(Caller caller, ListArtifactsRequest request) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    String[] from = (request.getPageToken() + "/").split("/", 2);
    String fromPath = from[1].replaceFirst("/$", "");
    var page = ListArtifactsResponse.newBuilder().setRun(run.id().toString());
    int bytes = 0;
    int archives = 0;
    Map<Integer, Integer> depths = Artifacts.depths(run);
    for (Map.Entry<String, Blob> of :
        archives(run, request.getTask(), request.getIncludeReused()).tailMap(from[0]).entrySet()) {
      if (++archives > PAGE_ARCHIVES_MAX) {
        return page.setNextPageToken(of.getKey()).build();
      }
      SortedMap<String, Long> files = index(of.getValue());
      var archive = permits.issue(caller, of.getValue());
      int depth = depths.getOrDefault(run.spec().indexOf(of.getKey()), 0);
      for (var file : files.tailMap(of.getKey().equals(from[0]) ? fromPath : "").entrySet()) {
        if (bytes > PAGE_BYTES_MAX) {
          return page.setNextPageToken(of.getKey() + "/" + file.getKey()).build();
        }
        Artifact artifact =
            Artifact.newBuilder()
                .setTask(of.getKey())
                .setPath(file.getKey())
                .setSize(file.getValue())
                .setArchive(archive)
                .setDepth(depth)
                .build();
        bytes += artifact.getSerializedSize();
        page.addArtifacts(artifact);
      }
    }
    return page.build();
  }

  private static SortedMap<String, Blob> archives(Run run, String only, boolean withReused) {
    SortedMap<String, Blob> archives = new TreeMap<>();
    boolean known = only.isEmpty();
    TaskGroups groups = new TaskGroups(run.spec());
    for (int task = 0; task < run.tasks().size(); task++) {
      String name = run.taskSpec(task).name();
      if (only.isEmpty() || groups.isPartOf(run.taskSpec(task), List.of(only))) {
        known = true;
        if (withReused) {
          run.artifacts(task).ifPresent(blob -> archives.put(name, blob));
        }
        run.task(task).last().map(Attempt::artifacts).ifPresent(blob -> archives.put(name, blob));
      }
    }
    if (!known) {
      List<String> names = run.spec().tasks().stream().map(task -> task.name()).toList();
      throw notFound(
          run.id() + " has no task " + Quoting.quote(only) + Nearest.sentence(only, names));
    }
    return archives;
  }

  /** Writes one artifact to a stream, which is opened only if there is such an artifact. */
  public void download(
      Caller caller, ListArtifactsRequest of, String path, Supplier<OutputStream> to) {
    Blob archive = archiveWith(runs.found(caller, Role.VIEWER, of.getRun()), of.getTask(), path);
    rejecting(
        () -> {
          OutputStream out = to.get();
          Archives.copy(new Download(permits.blobs(), archive), path, out);
          // Close only on success, because closing tells the client that the file is complete.
          out.close();
          return archive;
        });
  }

  Blob archiveWith(Run run, String task, String path) {
    if (task.isEmpty() || path.isEmpty()) {
      throw ApiErrors.badRequest("name the artifact with task and path");
    }
    return Optional.ofNullable(archives(run, task, true).get(task))
        .filter(blob -> rejecting(() -> Archives.list(permits.blobs(), blob)).containsKey(path))
        .orElseThrow(() -> notFound(task + " has no artifact " + Quoting.quote(path)));
  }

  private static ServiceException notFound(String text) {
    return new ServiceException(ErrorCode.FILE_NOT_FOUND, text);
  }
}
