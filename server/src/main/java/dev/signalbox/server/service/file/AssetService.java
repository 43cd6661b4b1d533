package dev.signalbox.server.service.file;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.Asset;
import dev.signalbox.api.v1.AssetServiceGrpc;
import dev.signalbox.api.v1.GetAssetsRequest;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.files.Archives;
import dev.signalbox.jobfile.template.RunAssets;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import java.util.function.BiFunction;

/** Serves the files submitted with a run's job. {@code runs} may read a disk. */
public record AssetService(BiFunction<Caller, String, Run> runs, BlobPermits permits) {
  public void register(OperationTable table) {
    table.blocking(AssetServiceGrpc.getGetMethod(), this::get);
  }

  /** May block on a disk or another server. */
  public dev.signalbox.api.v1.RunAssets get(Caller caller, GetAssetsRequest request) {
    Run run = runs.apply(caller, request.getRun());
    TaskFiles files = RunAssets.of(run);
    if (!files.problem().isEmpty()) {
      throw ServiceException.of(ErrorCode.Status.INVALID, files.problem());
    }
    var answer = dev.signalbox.api.v1.RunAssets.newBuilder();
    files
        .files()
        .forEach(
            (name, bytes) ->
                answer.addAssets(
                    Asset.newBuilder()
                        .setName(name)
                        .setSize(bytes.length)
                        .setContent(UnsafeByteOperations.unsafeWrap(bytes))));
    addLarge(caller, "", run.spec().assets(), answer);
    for (TaskSpec task : run.spec().tasks()) {
      if (task.action() instanceof Action.NestedJob job) {
        addLarge(caller, task.name() + "/", job.assets(), answer);
      }
    }
    return answer.build();
  }

  private void addLarge(
      Caller caller, String prefix, Assets assets, dev.signalbox.api.v1.RunAssets.Builder to) {
    for (Blob archive : assets.archive().stream().toList()) {
      var message = permits.issue(caller, archive);
      FileService.rejecting(() -> Archives.list(permits.blobs(), archive))
          .forEach(
              (path, size) ->
                  to.addAssetsBuilder()
                      .setName(prefix + path)
                      .setSize(size)
                      .setArchive(message)
                      .setArchivePath(path));
    }
  }
}
