package dev.signalbox.transfer;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.submission.TaskEvent;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.connection.OpenLocation;
import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.Setting.Form;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One look at a location, for {@code on: files} and {@code wait-for}. The job file repeats it. */
public final class WatchTask implements TaskType {
  /** The output {@code root} of the previous check. Older workers would reject it as a setting. */
  static final String ROOT_VARIABLE = "SIGNALBOX_WATCHED_ROOT";

  private static final Output ROOT = new Output("root", "A hash of the connection's directory.");
  private static final Setting BEFORE =
      new Setting("seen", Form.TEXT, "The output `seen` of the previous check.");
  private static final Setting EVENT =
      new Setting("event", Form.TEXT, "The event to send for each new file.");
  private static final Setting SKIP_EXISTING =
      Setting.flag("skip-existing", "`true` sends no events at the first check.");
  private static final Output SEEN = new Output("seen", "Hashes of the files.");
  private static final Output READY =
      new Output(
          "ready",
          "Whether all events are sent or, without `event`, there are files and all are complete.");
  private static final Output COUNT =
      new Output("count", "With `event`: the files that count toward the limit of a pattern.");
  private static final Output PATH =
      new Output("path", "Without `event`: the first file's location.");
  private static final Output SIZE = new Output("size", "Its size.");
  private static final Output PATHS = new Output(KnownFiles.PATHS, "The locations of all files.");

  @Override
  public Declaration declaration() {
    return new Declaration(
        "watch-files",
        "The task behind [`on: files`](../guides/remote-files.md#a-run-for-each-file) and a remote `wait-for`. Write those instead.",
        "{files: 'inbox:orders/*.csv'}",
        List.of(ListTask.PATTERN, BEFORE, EVENT, SKIP_EXISTING),
        List.of(SEEN, ROOT, READY, COUNT, PATH, SIZE, PATHS));
  }

  @Override
  public void run(TaskContext context) throws IOException {
    try (OpenLocation source = context.target(context.text(ListTask.PATTERN).orElseThrow())) {
      List<String> skipped = new ArrayList<>();
      List<Item> found = source.find(skipped::add);
      skipped.forEach(context.log()::println);
      // Programs such as rsync hide a file while they upload it.
      List<Item> files =
          found.stream()
              .filter(file -> !(source.isDirectory() && file.name().startsWith(".")))
              .toList();
      String before = context.text(BEFORE).orElse("");
      SeenFiles seen = new SeenFiles(before);
      long settleMs = source.store().settleMs().orElse(0);
      boolean ready;
      if (context.text(EVENT).isPresent()) {
        context.log().println("Files that match " + source.location() + ": " + files.size());
        context.set(COUNT, found.size() + skipped.size());
        if (before.isEmpty() && context.flag(SKIP_EXISTING)) {
          files.forEach(seen::reported);
          context.log().println("They are skipped, because this is the first check.");
        }
        String root = context.variables().getOrDefault(ROOT_VARIABLE, "");
        context.set(
            ROOT.name(), JsonArray.quoted(seen.useRoot(source.store().address(""), root, files)));
        List<Item> complete = seen.update(files, System.currentTimeMillis(), settleMs);
        warnOfReturned(context, source, seen.returned());
        ready = send(context, source, seen.inOrderOfArrival(complete), seen);
      } else {
        // The listing as a whole must be unchanged, because a later task may read all its files.
        Item listing = new Item("", 0, files.stream().map(Item::id).toList().toString());
        ready =
            !seen.update(List.of(listing), System.currentTimeMillis(), settleMs).isEmpty()
                && !files.isEmpty();
        describe(context, source, files, ready);
      }
      context.set(SEEN.name(), JsonArray.quoted(seen.stored()));
      context.set(READY.name(), Boolean.toString(ready));
    }
  }

  /** A job may rely on getting no second run, but the content can differ. */
  private static void warnOfReturned(TaskContext context, OpenLocation source, List<Item> files) {
    // A bucket's version is a hash of the content.
    if (!files.isEmpty() && source.store().settleMs().isPresent()) {
      context.note(
          WarningCode.FILE_UNREAD.prefix()
              + "files that came back with their earlier size and time start no run: %d, such as %s; if one is a correction, give it a current time."
                  .formatted(files.size(), source.text(files.getFirst().path())));
    }
  }

  /** Sends as many events as one attempt may, and returns whether those were all. */
  private static boolean send(
      TaskContext context, OpenLocation source, List<Item> files, SeenFiles seen)
      throws IOException {
    List<String> events = new ArrayList<>();
    int bytes = TaskEvent.OUTPUT.length() + ":=[]".length();
    for (Item file : files) {
      String event =
          "{\"event\":%s,\"id\":\"%s\",\"fields\":{\"file\":%s,\"file_name\":%s,\"file_version\":\"%s\"}}"
              .formatted(
                  JsonArray.quoted(context.text(EVENT).orElseThrow()),
                  seen.eventId(file),
                  JsonArray.quoted(source.text(file.path())),
                  JsonArray.quoted(file.name()),
                  file.listedVersion());
      bytes += Bounds.bytes(event) + 1;
      if (bytes > Outcome.SMALL_VALUES_BYTES_MAX) {
        break;
      }
      events.add(event);
      seen.reported(file);
      context.log().println("New: " + source.text(file.path()));
    }
    context.set(TaskEvent.OUTPUT, "[" + String.join(",", events) + "]");
    return events.size() == files.size();
  }

  private static void describe(
      TaskContext context, OpenLocation source, List<Item> files, boolean ready)
      throws IOException {
    context
        .log()
        .println(
            source.location()
                + (ready
                    ? " is there."
                    : files.isEmpty()
                        ? " is not there yet."
                        : " is there, and must stay unchanged for the connection's \"settle\" time."));
    if (ready) {
      context.set(PATH.name(), JsonArray.quoted(source.text(files.getFirst().path())));
      ListTask.setPattern(context, source.isPattern() ? source.location().toString() : "");
      context.set(SIZE, files.getFirst().size());
      context.set(
          PATHS.name(),
          JsonArray.of(files.stream().map(file -> source.text(file.path())).toList()));
    }
  }
}
