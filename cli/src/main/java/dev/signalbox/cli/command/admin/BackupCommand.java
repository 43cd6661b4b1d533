package dev.signalbox.cli.command.admin;

import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.cli.connect.Link;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code signalbox backup}: downloads a backup from a live cluster. */
@Command(
    name = "backup",
    customSynopsis = "signalbox backup FILE [OPTIONS]",
    description = {
      "Back up a running cluster.",
      "",
      "The backup contains the state, the history, the default database and the key that",
      "decrypts all secrets. FILE is replaced only when the backup is complete. See",
      "docs/operations/backup.md.",
      ""
    },
    footer = {"", "Example:", "  signalbox backup nightly.backup --outputs --server 10.0.0.5:7070"})
public final class BackupCommand extends ClientCommand {
  private static final Duration DOWNLOAD_TIME = Duration.ofDays(7);

  @Parameters(
      paramLabel = "FILE",
      description = "The backup file to write. Only its owner can read it.")
  private Path file = Path.of("");

  @Option(names = "--outputs", description = "Include the logs and results of all runs.")
  private boolean outputs;

  @Option(names = "--without-database", description = "Exclude the default database.")
  private boolean withoutDatabase;

  public BackupCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    if (file.toString().equals("-")) {
      throw CliException.usage(
          ErrorCode.BACKUP_NOT_WRITTEN, "a backup cannot go to standard output; name a file");
    }
    Path to = context.directory().resolve(file);
    if (Files.exists(to) && !Files.isRegularFile(to)) {
      throw CliException.usage(ErrorCode.BACKUP_NOT_WRITTEN, to + " is not a regular file");
    }
    try (Session session = open()) {
      if (Files.exists(to)) {
        // Follows a symbolic link instead of replacing it.
        to = to.toRealPath();
      }
      // Readable by its owner only.
      Path partial = Files.createTempFile(to.resolveSibling("."), to.getFileName() + ".", ".part");
      partial.toFile().deleteOnExit();
      long bytes = download(session, partial);
      Files.move(partial, to, StandardCopyOption.ATOMIC_MOVE);
      context
          .terminal()
          .printOut(
              target.json
                  ? "{\"bytes\": " + bytes + "}\n"
                  : "Wrote %s (%d bytes, %s outputs).\n"
                      .formatted(file, bytes, outputs ? "with" : "without"));
      return ExitCode.SUCCEEDED;
    } catch (IOException | UncheckedIOException e) {
      throw CliException.usage(
          ErrorCode.BACKUP_NOT_WRITTEN.message("cannot write " + to + ": " + reason(e)), e);
    }
  }

  private static String reason(Exception failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such directory; create it first";
      case AccessDeniedException _ -> "permission denied; choose a directory that you can write to";
      default -> failure.getMessage() + "; check the directory and its free space";
    };
  }

  private long download(Session session, Path partial) {
    BackupRequest request =
        BackupRequest.newBuilder().setOutputs(outputs).setWithoutDatabase(withoutDatabase).build();
    return session
        .link()
        .call(
            session.patience(),
            DOWNLOAD_TIME,
            stub ->
                save(
                    MaintenanceGrpc.newBlockingStub(stub.getChannel()).backup(request),
                    partial,
                    session.link()));
  }

  private static long save(Iterator<BackupChunk> chunks, Path partial, Link link) {
    String shown = "";
    try (FileChannel out =
        FileChannel.open(partial, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      while (chunks.hasNext()) {
        BackupChunk chunk = chunks.next();
        if (!chunk.getWaitingFor().isEmpty() && !chunk.getWaitingFor().equals(shown)) {
          shown = chunk.getWaitingFor();
          link.notice("waiting for " + shown);
        }
        ByteBuffer data = chunk.getData().asReadOnlyByteBuffer();
        while (data.hasRemaining()) {
          out.write(data);
        }
      }
      out.force(true);
      return out.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
