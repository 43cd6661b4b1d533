package dev.signalbox.server.security.audit;

import dev.signalbox.api.members.v1.PullAuditRequest;
import dev.signalbox.api.members.v1.PullAuditResponse;
import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.core.auth.AuditSettings;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.ServerContext;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.platform.runtime.Closing;
import dev.signalbox.server.platform.runtime.Ticker;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.rpc.CallObserver;
import dev.signalbox.server.rpc.ClientAddresses;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.store.Retention;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A server's audit log. It has no file and no thread until the cluster has authentication. */
public final class AuditLog implements AutoCloseable {
  private static final long WRITE_MS = 200;
  private static final long COPY_MS = 1_000;
  private static final long BUFFER_BYTES_MAX = 32L * 1024 * 1024;

  /** How long deletion pauses after the wall clock has jumped, in case the new time is wrong. */
  private static final Duration CLOCK_DOUBT = Duration.ofDays(7);

  private final Path dir;
  private final long bytesMax;
  private final String server;
  private final AuthStore settings;
  private final RunHistory history;
  private final AuditStore store;
  private final AuditWriter writer;
  private final Recorder recorder;
  private final AuditCopies copies;
  private final Closing threads = new Closing();
  private boolean started;
  private boolean closed;

  public AuditLog(
      ServerContext context,
      OtherServers others,
      AuthStore settings,
      RunHistory history,
      ClientAddresses addresses) {
    this.dir = context.config().dataDir().resolve("audit");
    this.bytesMax = context.config().limits().audit().value();
    this.server = others.self();
    this.history = history;
    this.settings = settings;
    this.store = new AuditStore(dir.resolve("audit.db"));
    this.writer = new AuditWriter(server, store::add, InstantSource.system(), BUFFER_BYTES_MAX);
    this.recorder =
        new Recorder(
            this::enabled,
            () -> AuditSettings.of(settings.now()).reads(),
            addresses,
            new CallEntries(this::namespaceOfRun),
            writer);
    this.copies = new AuditCopies(store, others, context.blocking());
  }

  boolean enabled() {
    return settings.now().authority().isPresent();
  }

  private Optional<String> namespaceOfRun(String run) {
    OptionalLong number = RunId.parse(run);
    if (number.isEmpty()) {
      // A job's name stands for its latest run, and includes the namespace.
      return Optional.of(run).filter(FullName::is).map(FullName::namespace);
    }
    try {
      return history
          .find(new RunId(number.getAsLong()))
          .map(found -> FullName.namespace(found.spec().name()));
    } catch (RuntimeException unreadable) {
      return Optional.empty(); // Record the entry without a namespace.
    }
  }

  public void add(AuditEntry.Builder change) {
    if (enabled()) {
      AuditEntry entry =
          change
              .setTime(AuditTimes.timestamp(Instant.now()))
              .setOutcome(change.getOutcome().isEmpty() ? CallEntries.OK : change.getOutcome())
              .setCount(1)
              .build();
      writer.offer(() -> List.of(entry), entry.getSerializedSize());
    }
  }

  public CallObserver observer() {
    return recorder;
  }

  public void register(OperationTable table) {
    new AuditService(this, settings).register(table);
  }

  /** Starts the background work once the cluster has authentication. Called periodically. */
  public synchronized void startIfEnabled() throws IOException {
    if (started || closed || !enabled()) {
      return;
    }
    Retention retention = new Retention(dir.resolve("clock"), CLOCK_DOUBT, this::expire);
    started = true;
    Ticker ticker = new Ticker("signalbox-audit");
    threads.add("audit retention", retention);
    threads.add("audit writer", ticker);
    ticker.nowAndEvery(WRITE_MS, () -> flush(false));
    ticker.every(COPY_MS, copies::round);
    retention.begin();
  }

  private boolean expire(long doubtAgoMs) throws IOException {
    store.open(); // Creates the directory for the clock's file.
    // A server that is behind may not know that the retention has been raised.
    if (!settings.replica().barrier().await()) {
      return false;
    }
    long nowMs = doubtAgoMs + CLOCK_DOUBT.toMillis();
    return store.expire((nowMs - AuditSettings.of(settings.now()).retentionMs()) * 1_000)
        || store.trim(bytesMax);
  }

  /** False on a failure, which the writer logs. {@code withRepeats} adds counts not yet due. */
  private boolean flush(boolean withRepeats) {
    try {
      if (withRepeats) {
        writer.flush(); // First, since queued batch calls can add repeated denials to count.
      }
      recorder.queueRepeats(withRepeats);
      writer.flush();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Fetches all servers' latest audit entries. Returns the servers for which that failed. */
  List<String> catchUp() {
    List<String> incomplete = new ArrayList<>(copies.catchUp());
    if (!flush(true)) {
      incomplete.add(server);
    }
    return incomplete;
  }

  PullAuditResponse pull(PullAuditRequest request) throws IOException {
    if (request.getFlush() && !flush(true)) {
      throw new IOException("it cannot be written");
    }
    return store.after(request.getPositionsMap());
  }

  AuditQuery.Page list(AuditQuery query) throws IOException {
    return store.list(query);
  }

  /** Identifies this server process. */
  String origin() {
    return writer.origin();
  }

  public void metrics(Scrape scrape) {
    recorder.metrics(scrape);
    writer.metrics(scrape);
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    threads.close();
    if (!flush(true)) {
      writer.abandon();
    }
    store.close();
  }
}
