package dev.signalbox.transfer;

import dev.signalbox.core.job.IfExists;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.Delivery;
import dev.signalbox.spi.connection.Delivery.Content;
import dev.signalbox.spi.connection.FileScope;
import dev.signalbox.spi.connection.FileStore;
import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.connection.OpenLocation;
import dev.signalbox.spi.connection.Packing;
import dev.signalbox.spi.connection.SelectedFile;
import dev.signalbox.spi.connection.Selection;
import dev.signalbox.spi.connection.ZipArchive;
import dev.signalbox.spi.net.CallFailure;
import dev.signalbox.spi.task.TaskContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** One attempt of a transfer. A file that fails stays where it is, and holds up no other. */
final class Transfer {
  /** So many failures have a common cause, such as a missing permission. */
  private static final int FAILURES_MAX = 100;

  private final TaskContext context;
  private final FileScope scope;
  private final Selection from;
  private final OpenLocation to;
  private final boolean moves;
  private final String encrypt;
  private final Packing packing;
  private final Set<String> sources = new HashSet<>();
  private final Set<String> targets = new HashSet<>();
  private final List<ListedFile> written = new ArrayList<>();
  private final List<IOException> failures = new ArrayList<>();

  @FunctionalInterface
  private interface Step {
    void run(SelectedFile file) throws IOException;
  }

  Transfer(TaskContext context, Selection from, OpenLocation to) {
    this.context = context;
    this.scope = context.files();
    this.from = from;
    this.to = to;
    moves = context.flag(TransferTask.MOVE);
    encrypt = context.text(TransferTask.ENCRYPT).orElse("");
    packing =
        new Packing(
            scope,
            context.text(TransferTask.DECRYPT).orElse(""),
            context.text(TransferTask.MEMBER).orElse(""),
            context.text(TransferTask.EXPAND_MAX).orElse(""),
            context.flag(TransferTask.ALLOW_EMPTY),
            moves);
  }

  void run() throws IOException {
    if (moves && !to.location().isRemote()) {
      throw new IOException(
          "a move into an artifact would lose the files if the worker failed; copy them, and move them to another location in a later task");
    }
    List<SelectedFile> files = from.find(context.text(TransferTask.FROM).orElseThrow());
    from.problems().forEach(problem -> failures.add(new IOException(problem)));
    int movedBefore = checkMissing();
    from.requireAny(context.flag(TransferTask.ALLOW_EMPTY) || movedBefore + failures.size() > 0);
    from.warnOfContent(false);
    check(files);
    if (!to.location().isRemote() && to.isDirectory()) {
      Files.createDirectories(context.directory().resolve(to.location().path()));
    }
    List<SelectedFile> copied =
        context.flag(TransferTask.ZIP) ? zip(files) : each(inOrderOfArrival(files), this::copy);
    // A retry cannot list what a pattern has moved before, so its output would lack those files.
    boolean whole =
        from.remotePattern().isPresent() && scope.known().wanted().contains(KnownFiles.WRITTEN);
    boolean deletes = failures.isEmpty() || !(whole || scope.known().afterReplace());
    var _ = each((moves && deletes) ? copied : List.of(), this::delete);
    if (moves && whole && scope.known().resumes()) {
      context.note(
          WarningCode.RETRY_REPEATED_WORK.prefix()
              + "if an earlier attempt has deleted originals, \"written\" lacks their copies; its log names them.");
    }
    if (!failures.isEmpty()) {
      failures.stream().skip(1).forEach(each -> context.note("Also failed: " + each.getMessage()));
      throw failures.getFirst();
    }
    context.set(ListTask.COUNT, files.size() + movedBefore);
    context.set(
        TransferTask.BYTES,
        files.stream().mapToLong(file -> Math.max(0, file.item().size())).sum());
    var _ = setList(KnownFiles.WRITTEN, written);
    if (setList(KnownFiles.FILES, files.stream().map(SelectedFile::listed).toList())) {
      ListTask.setPattern(context, from.remotePattern().orElse(""));
    }
  }

  private boolean setList(String output, List<ListedFile> files) throws IOException {
    Map<String, String> list = scope.known().output(output, files);
    for (Map.Entry<String, String> each : list.entrySet()) {
      context.set(each.getKey(), each.getValue());
    }
    return !list.isEmpty();
  }

  /** The times of the copies then have the order of the originals. */
  private static List<SelectedFile> inOrderOfArrival(List<SelectedFile> files) {
    return files.stream()
        .sorted(
            Comparator.comparingLong(
                file -> file.source().location().isRemote() ? file.item().modifiedMs() : 0))
        .toList();
  }

  /** Returns how many of the missing files an earlier attempt has moved. */
  private int checkMissing() throws IOException {
    int moved = 0;
    for (ListedFile file : from.missing()) {
      String path = target(packing.plainName(file.name()));
      String id = file.version().replace(ListedFile.VERSION_PREFIX, "");
      Optional<Item> found =
          (moves && scope.known().resumes() && !id.isEmpty() && !context.flag(TransferTask.UNZIP))
              ? to.stat(path)
              : Optional.empty();
      if (found.isPresent()) {
        Item there = to.stat(Delivery.beside(path, id)).orElse(found.get());
        context.note("An earlier attempt has moved " + file.location() + ".");
        written.add(ListedFile.of(to.text(there.path()), there.listedVersion()));
        moved++;
      } else if (from.location().isEmpty()) {
        failures.add(new IOException(Selection.isGone(file)));
      }
    }
    return moved;
  }

  private void check(List<SelectedFile> files) throws IOException {
    boolean several =
        from.location()
            .map(
                one ->
                    files.stream()
                        .anyMatch(file -> !file.item().path().equals(one.location().path())))
            .orElse(files.size() > 1);
    if (context.flag(TransferTask.ZIP)) {
      if (to.isDirectory()) {
        throw new IOException("with \"zip\", \"to\" must name the archive");
      }
    } else if (!to.isDirectory() && (several || context.flag(TransferTask.UNZIP))) {
      throw new IOException(
          "\"from\" can match several files, so \"to\" must be a directory; end it with a slash");
    }
    files.forEach(file -> sources.add(file.source().store().address(file.item().path())));
    for (SelectedFile file : context.flag(TransferTask.UNZIP) ? List.<SelectedFile>of() : files) {
      requireNoSource(target(packing.plainName(file.name())));
    }
  }

  private void requireNoSource(String path) throws IOException {
    if (sources.contains(to.store().address(path))) {
      throw new IOException(to.text(path) + " would be both read and written");
    }
  }

  private String target(String name) {
    return to.location().path()
        + (to.isDirectory() ? PathPattern.of(name) + (encrypt.isEmpty() ? "" : ".pgp") : "");
  }

  /** Returns the files for which the step has succeeded. */
  private List<SelectedFile> each(List<SelectedFile> files, Step step) throws IOException {
    List<SelectedFile> done = new ArrayList<>();
    int limit = failures.size() + FAILURES_MAX;
    for (SelectedFile file : files) {
      try {
        step.run(file);
        done.add(file);
      } catch (IOException e) {
        if (CallFailure.isTemporary(e)) {
          throw e;
        }
        failures.add(e);
        if (failures.size() == limit) {
          break;
        }
      }
    }
    return done;
  }

  private void copy(SelectedFile file) throws IOException {
    packing.unpack(
        file,
        context.flag(TransferTask.UNZIP),
        (name, content) ->
            write(
                file.location(),
                target(name),
                content,
                file.source().location().isRemote() ? file.item().modifiedMs() : 0));
  }

  private void write(String origin, String path, Content content, long deliveredMs)
      throws IOException {
    requireNoSource(path);
    if (moves
        && (Selection.anyMatches(scope.known().loaded().patterns(), to.text(path))
            || Selection.anyMatches(List.of(scope.known().watched()), to.text(path)))) {
      context.note(
          WarningCode.FILE_REMATCHED.prefix()
              + to.text(path)
              + " matches the job's own pattern, so it will be loaded again; move it to another folder.");
    }
    // Unless the job says so, one transfer never replaces a file that it has written itself.
    IfExists usual = !targets.add(path) ? IfExists.FAIL : moves ? IfExists.UNSET : IfExists.REPLACE;
    IfExists ifExists = context.text(TransferTask.IF_EXISTS).flatMap(IfExists::of).orElse(usual);
    ListedFile copy =
        new Delivery(to, ifExists, scope.log())
            .write(path, Packing.encrypted(content, path, encrypt, scope));
    written.add(new ListedFile(copy.location(), copy.name(), copy.version(), deliveredMs));
    context
        .log()
        .println(
            "Copied "
                + origin
                + " to "
                + (to.location().isRemote() ? "" : "the artifact ")
                + written.getLast().location());
  }

  /** An archive must be whole, so a file that is missing or changed stops all. */
  private List<SelectedFile> zip(List<SelectedFile> files) throws IOException {
    if (files.isEmpty() || !failures.isEmpty()) {
      return List.of();
    }
    if (!from.missing().isEmpty()) {
      // The earlier attempt has written the archive, with these files too.
      return files;
    }
    Map<String, SelectedFile> byName = new LinkedHashMap<>();
    List<Item> members = new ArrayList<>();
    for (SelectedFile file : files) {
      if (byName.put(file.name(), file) != null) {
        throw new IOException("two files would have the name " + file.name() + " in the archive");
      }
      members.add(
          new Item(file.name(), file.item().size(), file.item().id(), file.item().modifiedMs()));
    }
    Path archive = context.directory().resolve(FileStore.partialName());
    try {
      ZipArchive.write(
          archive, members, each -> Objects.requireNonNull(byName.get(each.path())).read());
      String id = new Item("", 0, members.stream().map(Item::id).toList().toString()).id();
      write(
          files.size() + (files.size() == 1 ? " file" : " files"),
          to.location().path(),
          new Content(() -> Files.newInputStream(archive), Files.size(archive), id, false),
          0);
    } finally {
      Files.deleteIfExists(archive);
    }
    return files;
  }

  private void delete(SelectedFile file) throws IOException {
    file.source().delete(file.item());
    context.log().println("Deleted " + file.location());
  }
}
