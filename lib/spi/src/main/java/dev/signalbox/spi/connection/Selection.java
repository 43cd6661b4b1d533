package dev.signalbox.spi.connection;

import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.FileStore.Item;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The files that a location or a list selects: only complete uploads, and only the versions that
 * the run knows (adr 61). Every task that reads files gets them here.
 */
public final class Selection implements Closeable {
  private final FileScope scope;
  private final boolean moves;
  private final Map<String, OpenLocation> stores = new HashMap<>();
  private final Map<String, SelectedFile> found = new LinkedHashMap<>();
  private final List<SelectedFile> files = new ArrayList<>();
  private final List<ListedFile> missing = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  /** The version that a file must have, by its location. */
  private final Map<String, String> versions = new HashMap<>();

  private final Set<String> written = new HashSet<>();
  private final Set<String> seen = new HashSet<>();
  private Optional<OpenLocation> single = Optional.empty();
  private boolean followsLoad;

  public Selection(FileScope scope, boolean moves) {
    this.scope = scope;
    this.moves = moves;
    scope.known().loaded().files().forEach(this::expect);
    scope.known().seen().files().forEach(file -> seen.add(file.location() + " " + file.version()));
    expect(scope.known().trigger());
    for (String list : scope.known().written()) {
      listed(list).forEach(file -> written.add(file.location() + " " + file.version()));
    }
  }

  private static List<ListedFile> listed(String json) {
    return ListedFile.in(json).orElse(List.of());
  }

  private void expect(ListedFile file) {
    if (!file.version().isEmpty()) {
      versions.put(file.location(), file.version());
    }
  }

  /** Selects the files, and fails unless there are some, and all can be read. */
  public List<SelectedFile> require(String text, boolean allowsNone) throws IOException {
    find(text);
    if (!problems.isEmpty()) {
      throw new IOException(problems.getFirst());
    }
    if (!missing.isEmpty() && single.isEmpty()) {
      throw new IOException(isGone(missing.getFirst()));
    }
    requireAny(allowsNone && missing.stream().allMatch(file -> file.version().isEmpty()));
    return files;
  }

  /** Selects the files. The caller must report the {@link #problems} and {@link #missing} files. */
  public List<SelectedFile> find(String text) throws IOException {
    Optional<List<ListedFile>> list = ListedFile.in(text);
    if (list.isPresent()) {
      for (ListedFile file : list.get()) {
        expect(file);
        add(open(file.location()), file);
      }
    } else {
      OpenLocation source = open(text);
      single = Optional.of(source);
      // The name of the run's file can have wildcards, which must not match other files.
      if (!source.isPattern() || versions.containsKey(source.location().toString())) {
        add(source, ListedFile.of(source.location().toString(), ""));
      } else {
        followsLoad = scope.known().loaded().patterns().contains(source.location().toString());
        source.find(scope.log()).forEach(item -> add(source, item, source.relative(item)));
      }
    }
    await();
    return files;
  }

  private OpenLocation open(String text) throws IOException {
    Location location = OpenLocation.ofSource(text, scope.directory());
    OpenLocation first = stores.get(location.connection());
    if (first == null) {
      first = OpenLocation.of(location, scope.directory(), scope.connections());
      stores.put(location.connection(), first);
    }
    // A listing has shown this spelling, and in a bucket a//b is another file than a/b.
    Location listed = Location.parse(text);
    boolean exact =
        location.isRemote() && versions.containsKey(text) && !listed.path().startsWith("/");
    return new OpenLocation(exact ? listed : location, first.store());
  }

  private void add(OpenLocation source, ListedFile file) throws IOException {
    String path = source.location().path();
    Item item = source.isDirectory() ? null : source.stat(path).orElse(null);
    if (item == null) {
      String version = versions.getOrDefault(source.text(path), "");
      missing.add(new ListedFile(file.location(), file.name(), version));
    } else {
      long timeMs = file.deliveredMs() == 0 ? item.modifiedMs() : file.deliveredMs();
      add(
          source,
          new Item(item.path(), item.size(), item.version(), timeMs, item.target()),
          file.name());
    }
  }

  private void add(OpenLocation source, Item item, String name) {
    var file = new SelectedFile(source, item, name);
    String location = file.location();
    if (isKnown(file)
        || !(versions.containsKey(location)
            || anyMatches(scope.known().loaded().patterns(), location))) {
      found.put(location, file);
      if (!isKnown(file)
          && anyMatches(scope.known().seen().patterns(), location)
          && !seen.contains(location + " ")
          && !seen.contains(location + " " + item.listedVersion())) {
        warnOfUnread(location + (seen.isEmpty() ? " may have" : " has"));
      }
    } else if (location.equals(scope.known().trigger().location())) {
      problems.add(
          location
              + " has changed since it started this run; its new version gets a run of its own");
    } else if (scope.known().afterProgram() && single.isPresent()) {
      // Nothing tells the program's own file from a partner's, and release 0.6 moved both.
      found.put(location, file);
      warnOfUnread(location + " has");
    } else if (versions.containsKey(location)) {
      problems.add(
          location + " has changed since an earlier task had it; a new run takes its new version");
    } else {
      followsLoad = true;
      scope.log().accept("Left " + location + ", which this run has not loaded.");
    }
  }

  private void warnOfUnread(String subject) {
    scope
        .log()
        .accept(
            WarningCode.FILE_UNREAD.prefix()
                + subject
                + " arrived or changed since an earlier task read its folder; to move only what was read, use that task's \"files\".");
  }

  private boolean isKnown(SelectedFile file) {
    String version = file.item().listedVersion();
    return version.equals(versions.get(file.location()))
        || written.contains(file.location() + " " + version);
  }

  /** Whether one of these patterns would select the file at the location. */
  public static boolean anyMatches(List<String> patterns, String location) {
    Location file = Location.parse(location);
    return patterns.stream()
        .map(Location::parse)
        .filter(pattern -> pattern.isRemote() && pattern.connection().equals(file.connection()))
        .anyMatch(pattern -> FilePattern.selects(pattern.path(), file.path()));
  }

  private void await() throws IOException {
    var uploads = new Uploads(List.copyOf(found.values()), this::isKnown, scope);
    files.addAll(uploads.complete());
    for (SelectedFile file : uploads.changing()) {
      String text = file.location() + " keeps changing, so it may be an unfinished upload";
      if (moves) {
        problems.add(text);
      } else {
        scope.log().accept(WarningCode.FILE_UNFINISHED.prefix() + text + ".");
        files.add(file);
      }
    }
    if (single.isEmpty()) {
      uploads.vanished().forEach(file -> missing.add(file.listed()));
    }
    Map<String, Integer> order = new HashMap<>();
    found.keySet().forEach(location -> order.put(location, order.size()));
    files.sort(Comparator.comparing(file -> order.getOrDefault(file.location(), 0)));
  }

  /** Logs the stores' warnings. {@code partial} allows the first page of a list. */
  public void warnOfContent(boolean partial) {
    files.stream()
        .flatMap(file -> file.source().store().warning(file.item()).stream())
        .filter(line -> !(partial && line.startsWith(WarningCode.HTTP_MORE_PAGES.prefix())))
        .forEach(scope.log());
  }

  /** Fails if a location has selected nothing. An empty list is an empty day. */
  public void requireAny(boolean allowsNone) throws IOException {
    if (files.isEmpty() && single.isPresent() && !allowsNone && !followsLoad) {
      throw single.get().notFound();
    }
  }

  public static String isGone(ListedFile file) {
    return "the listed file " + file.location() + " does not exist";
  }

  /** The location, unless a list has selected the files. */
  public Optional<OpenLocation> location() {
    return single;
  }

  /** Empty unless a pattern has selected files of a connection. */
  public Optional<String> remotePattern() {
    return single
        .filter(source -> source.isPattern() && source.location().isRemote())
        .map(source -> source.location().toString())
        .filter(pattern -> !versions.containsKey(pattern));
  }

  /** Why further files cannot be used. */
  public List<String> problems() {
    return problems;
  }

  /** The files that were named, but do not exist. */
  public List<ListedFile> missing() {
    return missing;
  }

  @Override
  public void close() throws IOException {
    for (OpenLocation store : stores.values()) {
      store.close();
    }
  }
}
