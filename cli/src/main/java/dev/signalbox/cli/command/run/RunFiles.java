package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.Asset;
import dev.signalbox.api.v1.AssetServiceGrpc;
import dev.signalbox.api.v1.Blob;
import dev.signalbox.api.v1.GetAssetsRequest;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.SessionBlobs;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.files.Archives;
import dev.signalbox.files.ChunkedOutput;
import dev.signalbox.files.FileProblem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** Reads a run's assets (the files sent with its job), with templates rendered. */
public final class RunFiles {
  private RunFiles() {}

  /** Returns the assets for a diff. A large file is one line that changes with its archive. */
  public static Map<String, byte[]> of(Session session, String run) {
    Map<String, byte[]> files = new TreeMap<>();
    assets(session, run).forEach((name, asset) -> files.put(name, content(asset)));
    return files;
  }

  private static byte[] content(Asset asset) {
    return asset.hasArchive()
        ? "(%d bytes, in archive %.12s)\n"
            .formatted(asset.getSize(), asset.getArchive().getSha256())
            .getBytes(StandardCharsets.UTF_8)
        : asset.getContent().toByteArray();
  }

  private static Map<String, Asset> assets(Session session, String run) {
    GetAssetsRequest request = GetAssetsRequest.newBuilder().setRun(run).build();
    Map<String, Asset> assets = new TreeMap<>();
    session
        .of(AssetServiceGrpc::newBlockingStub, stub -> stub.get(request))
        .getAssetsList()
        .forEach(asset -> assets.put(asset.getName(), asset));
    return assets;
  }

  /** Prints the named asset unchanged, or lists all assets if the name is empty. */
  static void print(Session session, Terminal terminal, String run, String name) {
    Map<String, Asset> assets = assets(session, run);
    Asset asset = assets.get(name);
    if (name.isEmpty()) {
      // Older servers leave the size field unset, so fall back to the content's length.
      assets.forEach(
          (file, each) ->
              terminal.printOut(
                  file + "  " + Math.max(each.getSize(), each.getContent().size()) + " bytes\n"));
    } else if (asset == null) {
      throw CliException.usage(
          ErrorCode.CLI_FILE_NOT_FOUND,
          "the run has no asset " + name + Nearest.sentence(name, assets.keySet()));
    } else if (asset.hasArchive()) {
      print(session, terminal, asset.getArchive(), asset.getArchivePath());
    } else {
      terminal.writeOut(asset.getContent().toByteArray());
    }
  }

  /** Prints one file of an archive. */
  static void print(Session session, Terminal terminal, Blob archive, String path) {
    OutputStream out = new ChunkedOutput(terminal::writeOut);
    try {
      Archives.copy(new SessionBlobs(session).open(archive), path, out);
    } catch (IOException e) {
      throw new CliException(ExitCode.UNREACHABLE, FileProblem.describe("download " + path, e), e);
    }
  }
}
