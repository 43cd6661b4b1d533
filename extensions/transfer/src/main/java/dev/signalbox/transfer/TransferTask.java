package dev.signalbox.transfer;

import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.connection.OpenLocation;
import dev.signalbox.spi.connection.TriggerFile;
import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.Setting.Form;
import dev.signalbox.spi.task.Setting.Use;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Streams files between connections and the working directory. */
public final class TransferTask implements TaskType {
  private static final Setting FROM =
      new Setting(
              "from",
              Form.REQUIRED_TEXT,
              "The [location](../guides/remote-files.md#locations) of a file, a pattern, or a directory with a final slash.")
          .usedAs(Use.SOURCE);
  private static final Setting TO =
      new Setting(
              "to",
              Form.REQUIRED_TEXT,
              "The new file, or a directory with a final slash. Without a connection, it becomes an artifact.")
          .usedAs(Use.TARGET);
  private static final Setting MOVE =
      Setting.flag("move", "`true` deletes the originals after all are copied.");
  private static final Setting ALLOW_EMPTY =
      Setting.flag("allow-empty", "`true` succeeds if no file matches.");
  private static final Output BYTES =
      new Output("bytes", "Their total size, as far as the source states it.");

  @Override
  public Declaration declaration() {
    return new Declaration(
        "transfer",
        "[Copies or moves files](../guides/remote-files.md#transfers).",
        "{from: 'partner:out/*.csv', to: 'lake:raw/'}",
        List.of(FROM, TO, MOVE, ALLOW_EMPTY),
        List.of(ListTask.COUNT, BYTES));
  }

  @Override
  public void run(TaskContext context) throws IOException {
    try (OpenLocation from = context.source(context.text(FROM).orElseThrow());
        OpenLocation to = context.target(context.text(TO).orElseThrow())) {
      boolean moves = context.flag(MOVE);
      if (moves && !to.location().isRemote()) {
        throw new IOException(
            "a move into an artifact would lose the files if the worker failed; copy them, and move them to another location in a later task");
      }
      List<Item> files =
          context.flag(ALLOW_EMPTY)
              ? from.find(context.log()::println)
              : from.require(context.log()::println);
      TriggerFile.in(context.variables(), "SIGNALBOX_PARAM_").requireUnchanged(from, files);
      check(from, to, files);
      if (!to.location().isRemote() && to.isDirectory()) {
        Files.createDirectories(context.directory().resolve(to.location().path()));
      }
      for (Item file : files) {
        String target = target(from, to, file);
        try (InputStream content = from.read(file)) {
          to.write(target, content, file.size());
        }
        context
            .log()
            .println(
                "Copied "
                    + from.text(file.path())
                    + " to "
                    + (to.location().isRemote() ? "" : "the artifact ")
                    + to.text(target));
      }
      for (Item file : moves ? files : List.<Item>of()) {
        from.delete(file);
        context.log().println("Deleted " + from.text(file.path()));
      }
      context.set(ListTask.COUNT, files.size());
      context.set(BYTES, files.stream().mapToLong(file -> Math.max(0, file.size())).sum());
    }
  }

  private static void check(OpenLocation from, OpenLocation to, List<Item> files)
      throws IOException {
    if (!to.isDirectory()
        && files.stream().anyMatch(file -> !file.path().equals(from.location().path()))) {
      throw new IOException(
          "\"from\" can match several files, so \"to\" must be a directory; end it with a slash");
    }
    Set<String> sources =
        files.stream().map(file -> from.store().address(file.path())).collect(Collectors.toSet());
    for (Item file : files) {
      if (sources.contains(to.store().address(target(from, to, file)))) {
        throw new IOException(to.text(target(from, to, file)) + " would be both read and written");
      }
    }
  }

  private static String target(OpenLocation from, OpenLocation to, Item file) {
    return to.location().path() + (to.isDirectory() ? from.relative(file) : "");
  }
}
