package dev.signalbox.e2e.chaos;

import dev.signalbox.e2e.chaos.ChaosFaults.Kind;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import javax.tools.ToolProvider;

/** A deliberate bug that chaos tests must detect, compiled into a temporary copy of the build. */
enum PlantedBug {
  /**
   * Tasks outlive their lease, so attempts overlap. That takes the death of a follower on which a
   * long task has just started. The supervisor's stall arranges it, and a random kill seldom does.
   */
  IGNORE_LEASES(
      Kind.STALLED_SUPERVISOR,
      "keeper",
      "worker/src/main/java/dev/signalbox/worker/supervisor/Lease.java",
      "loseAll.run();",
      ""),
  /** A repeated submission starts another run. */
  FORGET_REQUEST_IDS(
      Kind.KILL,
      "server",
      "core/src/main/java/dev/signalbox/core/request/Requests.java",
      "add(ring(requestId, limits), entry);",
      ""),
  /** A new leader gives followers its applied index before it has replayed its log. */
  OLD_STATE_AFTER_RESTART(
      Kind.RESTART_ALL,
      "server",
      "server/src/main/java/dev/signalbox/server/raft/replica/Replica.java",
      "return log.group().confirmLeadership().thenApply(_ -> index());",
      """
      String self = applier.ports().settings().workerId().value();
      if (!leads() && log.group().leader().filter(leader -> leader.id().equals(self)).isPresent()) {
        return java.util.concurrent.CompletableFuture.completedFuture(index());
      }
      return log.group().confirmLeadership().thenApply(_ -> index());
      """),
  /** The state machine applies a forwarded command again when it is resent. */
  FORWARD_TWICE(
      Kind.DELAYED_RESPONSES,
      "server",
      "core/src/main/java/dev/signalbox/core/machine/ForwardedOutcomes.java",
      "if (earlier != null) {",
      "if (false) {"),
  /**
   * The task supervisor counts a lease from the moment that it reads the renewal, so a stalled
   * supervisor lets tasks run past the real expiry.
   */
  LATE_RENEWAL(
      Kind.STALLED_SUPERVISOR,
      "keeper",
      "worker/src/main/java/dev/signalbox/worker/supervisor/Lease.java",
      "if (renewal.endNs() != 0) {",
      "if (false) {"),
  /**
   * After confirming its leadership, a leader serves reads locally for an election timeout. The
   * reads are stale if it has transferred leadership in that time.
   */
  READ_LEASE(
      Kind.TRANSFERS,
      "server",
      "server/src/main/java/dev/signalbox/server/raft/replica/Replica.java",
      "() -> leads() ? readIndex() : leader.readIndex(level()),",
      """
      new java.util.function.Supplier<CompletionStage<Long>>() {
        private volatile long leaseEndNs = System.nanoTime();

        public CompletionStage<Long> get() {
          long nowNs = System.nanoTime();
          CompletionStage<Long> asked = leads() ? readIndex() : leader.readIndex(level());
          if (leads()) {
            asked.thenRun(() -> leaseEndNs = nowNs + 400_000_000);
          }
          return nowNs - leaseEndNs < 0
              ? java.util.concurrent.CompletableFuture.completedFuture(index())
              : asked;
        }
      },
      """);

  /** Copies the build without its AOT caches, from which the JVM would load the original class. */
  private static final String COPY_BUILD =
      """
      set -e
      mkdir -p "$1/target/dist"
      cp -R "$0"/{bin,build} "$1"
      cp -R "$0"/target/dist/{cp,stamp} "$1/target/dist"
      ln -s "$0"/target/dist/lib "$1/target/dist"
      """;

  private final Kind fault;
  private final String program;
  private final String source;
  private final String original;
  private final String replacement;

  PlantedBug(Kind fault, String program, String source, String original, String replacement) {
    this.fault = fault;
    this.program = program;
    this.source = source;
    this.original = original;
    this.replacement = replacement;
  }

  /** The fault that exposes this bug. */
  Kind fault() {
    return fault;
  }

  /** Creates a copy of the build with this bug in a new directory, and returns that directory. */
  Path build(Path copy) throws Exception {
    Shell.run(COPY_BUILD, Launcher.root().toString(), copy.toString()).orThrow();
    Path classes = compile(copy.resolve("target/dist/planted"));
    Path classPath = copy.resolve("target/dist/cp").resolve(program);
    Files.writeString(classPath, classes + ":" + Files.readString(classPath));
    return copy;
  }

  /** Compiles the changed class into a directory, and returns that. */
  Path compile(Path classes) throws IOException {
    Path file = Launcher.root().resolve(source);
    String text = Files.readString(file);
    if (!text.contains(original)) {
      throw new IOException(source + " no longer has \"" + original + "\": update PlantedBug");
    }
    Path changed = Files.createDirectories(classes).resolve(file.getFileName());
    Files.writeString(changed, text.replace(original, replacement));
    String[] arguments = {"-proc:none", "-d", classes.toString(), changed.toString()};
    if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
      throw new IOException(changed + " does not compile");
    }
    return classes;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
