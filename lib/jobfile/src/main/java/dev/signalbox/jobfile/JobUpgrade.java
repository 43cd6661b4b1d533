package dev.signalbox.jobfile;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.keys.FileVersion;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.keys.Key;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlEdits;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites one document of a job file to version 2. It adds only the keys without which the new
 * text would compile to another job than the old one.
 */
public final class JobUpgrade {
  /** Each pattern matches from a key that version 2 rejects, and has an equivalent replacement. */
  private static final List<Rewrite> REWRITES =
      List.of(
          new Rewrite("retry(?=[\"']?\\s*:)", "$1retry-scope", "renamed retry to retry-scope"),
          new Rewrite("backoff", "$1multiplier", "renamed backoff to multiplier"),
          new Rewrite(
              "(on[\"']?\\s*:\\s*)([\"']?[\\w.-]+[\"']?)",
              "$1$2{$1event$1: $3}",
              "wrote on as {event: …}"),
          new Rewrite(
              "parallel[\"']?\\s*:\\s*[\"']?\\w+[\"']?,? *",
              "",
              "removed parallel, which had no effect"));

  private record Rewrite(String pattern, String replacement, String note) {}

  /**
   * The outcome for one document.
   *
   * @param text the old text if there are problems, or if it has version 2 already
   * @param notes what was changed besides the version
   * @param problems what must be changed by hand, with positions in the old text
   */
  public record Result(String text, List<String> notes, List<Problem> problems) {}

  private final String original;
  private final String name;
  private final String directory;
  private final Supplier<AssetSource> assets;

  private JobUpgrade(String original, String name, String directory, Supplier<AssetSource> assets) {
    this.original = original;
    this.name = name;
    this.directory = directory;
    this.assets = assets;
  }

  /** The text must have no byte order mark. {@code assets} gives a new source for each parse. */
  public static Result of(
      String text, String name, String directory, Supplier<AssetSource> assets) {
    return new JobUpgrade(text, name, directory, assets).run();
  }

  private Result run() {
    if (parse(original, directory, FileVersion.V1) instanceof Bad bad) {
      return new Result(original, List.of(), bad.problems());
    }
    if (JobKeys.VERSION.get(root(original)) == 2) {
      return new Result(original, List.of(), List.of());
    }
    Set<String> notes = new LinkedHashSet<>();
    List<Problem> byHand = new ArrayList<>();
    String text = original;
    // The parser reports a limited number of problems at a time.
    for (String before = ""; byHand.isEmpty() && !text.equals(before); ) {
      before = text;
      text = withoutOldKeys(text, notes, byHand);
    }
    if (!byHand.isEmpty()) {
      return new Result(original, List.of(), byHand.reversed());
    }
    List<Key<?, Boolean>> kept = new ArrayList<>(FileVersion.switches());
    Fields job = root(text);
    kept.removeIf(key -> job.hasInside(JobKeys.DEFAULTS.name(), key.name()));
    if (ProjectAssets.read(job).isEmpty() && !JobKeys.SHARED_DIRECTORY.isIn(job)) {
      kept.addFirst(JobKeys.SHARED_DIRECTORY);
    }
    List<Optional<JobSpec>> wanted = meaning(text);
    for (Key<?, Boolean> key : List.copyOf(kept)) {
      if (meaning(upgraded(text, kept.stream().filter(other -> !other.equals(key)).toList()))
          .equals(wanted)) {
        kept.remove(key);
      }
    }
    String upgraded = upgraded(text, kept);
    if (wanted.getFirst().isEmpty() || !meaning(upgraded).equals(wanted)) {
      return new Result(original, List.of(), obstacles(upgraded));
    }
    kept.forEach(
        key ->
            notes.add(
                key.equals(JobKeys.SHARED_DIRECTORY)
                    ? "added shared-directory: true"
                    : "added " + key.name() + ": false to defaults"));
    return new Result(upgraded, List.copyOf(notes), List.of());
  }

  private List<Problem> obstacles(String upgraded) {
    if (parse(upgraded, directory, FileVersion.V1) instanceof Bad bad) {
      int added = (int) (upgraded.lines().count() - original.lines().count());
      return bad.problems().stream()
          .map(each -> each.below(-Math.min(added, each.place().line() - 1)))
          .toList();
    }
    return List.of(
        new Problem(
            Problem.Place.START,
            ErrorCode.JOB_INVALID_VALUE,
            "\"defaults\" cannot keep this job's behaviour; write \"version: 1\" in the files that it includes"));
  }

  /** Edits from the end of the text, so that earlier positions stay valid. */
  private String withoutOldKeys(String old, Set<String> notes, List<Problem> byHand) {
    String text = old;
    Map<Problem.Place, Problem> rejected = new TreeMap<>(Comparator.reverseOrder());
    if (parse(withVersionValue(text), directory, FileVersion.V2) instanceof Bad bad) {
      bad.problems().stream()
          .filter(each -> each.code() == ErrorCode.JOB_UNKNOWN_KEY)
          .forEach(each -> rejected.put(each.place(), each));
    }
    for (Problem problem : rejected.values()) {
      Optional<String> changed = rewrite(text, YamlEdits.offset(text, problem.place()), notes);
      if (changed.isEmpty()) {
        byHand.add(problem);
      }
      text = changed.orElse(text);
    }
    return text;
  }

  private static Optional<String> rewrite(String text, int at, Set<String> notes) {
    for (Rewrite rewrite : REWRITES) {
      Matcher found = Pattern.compile("([\"']?)" + rewrite.pattern).matcher(text.substring(at));
      if (found.lookingAt()) {
        notes.add(rewrite.note);
        String before = text.substring(0, at);
        String after = found.replaceFirst(rewrite.replacement);
        // A removed entry must leave neither an empty line nor a comma before the closing brace.
        if (after.stripLeading().startsWith("}")) {
          before = before.replaceFirst(",\\s*\\z", "");
        } else if (after.isEmpty() || after.startsWith("\n") || after.startsWith("\r")) {
          before = before.replaceFirst("\\R *\\z", "");
        }
        return Optional.of(before + after);
      }
    }
    return Optional.empty();
  }

  /** Changes an explicit {@code version: 1}. */
  private static String withVersionValue(String text) {
    return JobKeys.VERSION
        .node(root(text))
        .map(node -> YamlEdits.offset(text, node.place()))
        .map(at -> text.substring(0, at) + text.substring(at).replaceFirst("1", "2"))
        .orElse(text);
  }

  private static String upgraded(String old, List<Key<?, Boolean>> kept) {
    String text = old;
    for (Key<?, Boolean> key : kept.reversed()) {
      text =
          key.equals(JobKeys.SHARED_DIRECTORY)
              ? YamlEdits.insert(text, root(text).place(), key.name(), "true")
              : withDefault(text, key.name());
    }
    return JobKeys.VERSION.isIn(root(text))
        ? withVersionValue(text)
        : YamlEdits.insert(text, root(text).place(), "version", "2");
  }

  private static String withDefault(String text, String key) {
    Fields job = root(text);
    if (JobKeys.DEFAULTS.isIn(job)) {
      return YamlEdits.insert(text, JobKeys.DEFAULTS.node(job).orElseThrow().place(), key, "false");
    }
    if (text.startsWith("{", YamlEdits.offset(text, job.place()))) {
      return YamlEdits.insert(text, job.place(), "defaults", "{\"" + key + "\": false}");
    }
    String indented =
        (text.contains("\r\n") ? "\r\n" : "\n") + " ".repeat(job.place().column() + 1) + key;
    return YamlEdits.insert(text, job.place(), "defaults:" + indented, "false");
  }

  private static Fields root(String text) {
    Problems ignored = new Problems();
    YamlNode root =
        new YamlReader(ignored)
            .read(text)
            .orElse(new YamlNode.Mapping(Problem.Place.START, List.of()));
    return Fields.of(ignored, Fields.JOB, root, JobKeys.TABLE.names());
  }

  /** The job that the text gives on this machine, and on a remote server. */
  private List<Optional<JobSpec>> meaning(String text) {
    return Stream.of(directory, "")
        .map(
            where ->
                parse(text, where, FileVersion.V1) instanceof Good good
                    ? Optional.of(good.spec().withAssets(Assets.NONE))
                    : Optional.<JobSpec>empty())
        .toList();
  }

  private JobFile.Result parse(String text, String where, FileVersion unversioned) {
    return JobFile.parse(
        text.getBytes(StandardCharsets.UTF_8),
        new JobFile.Defaults(name, where, assets.get()),
        unversioned);
  }
}
