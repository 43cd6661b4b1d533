package dev.signalbox.core.state;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.RunCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Records the commands of this module's tests as a release's replay fixture, if the property {@code
 * signalbox.record} names a file. Each line is a log index, an entry, and a digest of its result.
 */
final class Scenarios {
  private static final String FILE = System.getProperty("signalbox.record", "");

  // Limits that keep the fixture small. A longer scenario is recorded up to the limit.
  private static final int STEPS_MAX = 400;
  private static final int BYTES_MAX = 50_000;
  private static final int RANDOM_SCENARIOS_MAX = 20;

  private static final Map<State, Scenario> OPEN = new java.util.WeakHashMap<>();
  private static final List<Scenario> ALL = new ArrayList<>();

  static {
    if (!FILE.isEmpty()) {
      Runtime.getRuntime().addShutdownHook(new Thread(Scenarios::write));
    }
  }

  private Scenarios() {}

  private static final class Scenario {
    private final State replica = new State();
    private final List<String> lines = new ArrayList<>();
    private final String test =
        StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .filter(frame -> frame.getClassName().matches("dev\\.signalbox\\..*Test"))
                        .map(
                            frame ->
                                frame.getClassName().replaceAll(".*\\.", "")
                                    + "."
                                    + frame.getMethodName())
                        .findFirst()
                        .orElse("unknown"));
    private final boolean random;
    private int bytes;

    Scenario(boolean random) {
      this.random = random;
      ALL.add(this);
    }
  }

  static synchronized void record(State state, long index, Entry entry, boolean random) {
    if (FILE.isEmpty()) {
      return;
    }
    Scenario scenario = OPEN.computeIfAbsent(state, key -> new Scenario(random));
    if (scenario.lines.size() < STEPS_MAX && scenario.bytes <= BYTES_MAX) {
      byte[] bytes = entry.encode();
      scenario.bytes += bytes.length;
      if (scenario.bytes <= BYTES_MAX) {
        scenario.lines.add(
            index
                + " "
                + HexFormat.of().formatHex(bytes)
                + " "
                + apply(scenario.replica, index, bytes));
      }
    }
  }

  /** Applies the entry, and returns a digest of the decisions, the ended runs and the new state. */
  static String apply(State state, long index, byte[] bytes) {
    CRC32 digest = new CRC32();
    Entry entry = Entry.decode(bytes);
    for (Command command : entry.commands()) {
      Decision decision = state.apply(index, entry.timeMs(), command);
      if (decision instanceof Decision.Accepted accepted) {
        accepted.ended().forEach(run -> digest.update(RunCodec.encode(run)));
      } else {
        digest.update(decision.toString().getBytes(StandardCharsets.UTF_8));
      }
    }
    if (state.level() == FeatureLevel.L1) {
      // This build cannot write snapshots of feature level 1, so digest only the live runs.
      state.runs().values().forEach(run -> digest.update(RunCodec.encode(run)));
    } else {
      StateBytes.write(state, new CheckedOutputStream(OutputStream.nullOutputStream(), digest));
    }
    return Long.toHexString(digest.getValue());
  }

  private static synchronized void write() {
    StringBuilder text = new StringBuilder("level " + FeatureLevel.CURRENT.number() + "\n");
    Set<List<String>> seen = new HashSet<>();
    int random = 0;
    ALL.sort(Comparator.comparingInt(scenario -> -scenario.bytes));
    for (Scenario scenario : ALL) {
      List<String> key = scenario.lines.stream().limit(scenario.random ? 1 : STEPS_MAX).toList();
      if (seen.add(key) && (!scenario.random || ++random <= RANDOM_SCENARIOS_MAX)) {
        text.append("# ").append(scenario.test).append('\n');
        scenario.lines.forEach(line -> text.append(line).append('\n'));
      }
    }
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(FILE)))) {
      out.write(text.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
