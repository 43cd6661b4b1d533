package dev.signalbox.server.rpc;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Duration;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.platform.runtime.DurationHistogram;
import io.grpc.Status;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts and times the calls that pass the dispatcher. */
public final class CallMetrics implements CallObserver {
  private static final double[] BOUNDS_SECONDS = {
    0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 2.5, 10
  };

  /** One series per bound, plus the +Inf bucket, the sum, the count and the call counter. */
  private static final int SERIES_PER_KEY = BOUNDS_SECONDS.length + 4;

  private static final String UNKNOWN = "(unknown)";
  private static final String OVERFLOW = "(other)";
  private static final String DOWNLOAD = "signalbox.v1.FileService/ListArtifacts";

  /** Unary operations that are not timed, because the client or the run decides their duration. */
  private static final Set<String> UNTIMED =
      Set.of("proto.SQLFlow/Fetch", "grpc.health.v1.Health/Watch");

  /** Operations that wait only if the request says so. */
  private static final Set<String> POLLS =
      Set.of(
          "signalbox.v1.Signalbox/Fetch",
          "signalbox.v1.OutputService/ReadLog",
          "signalbox.v1.Armada/GetJobs");

  private record Key(String operation, String protocol, Status.Code outcome) {}

  private record Tally(
      Key key, LongAdder calls, @Nullable DurationHistogram durations, boolean mayWait) {}

  /** Counters by key. Once the series limit is reached, new keys share an overflow counter. */
  private final Map<Key, Tally> tallies = new ConcurrentHashMap<>();

  private int room;

  /** Uses at most a third of the limit, plus one overflow series per protocol and outcome. */
  public CallMetrics(int seriesMax) {
    room = seriesMax / 3;
  }

  @Override
  public void ended(Dispatcher.Call call) {
    Key key = new Key(nameOf(call.operation()), call.arrival().protocol(), call.outcome());
    Tally tally = tallies.get(key);
    if (tally == null) {
      tally = create(key, call.operation());
    }
    tally.calls().increment();
    DurationHistogram durations = tally.durations();
    if (durations != null && !(tally.mayWait() && asksToWait(call))) {
      durations.recordNs(call.durationNs());
    }
  }

  /** Admins can call any method name through the Armada proxy, so those share one label. */
  private static String nameOf(Operation operation) {
    return operation.rpc() == null
            && operation.rule().getPermission() == Permission.PERMISSION_ADMIN
        ? UNKNOWN
        : operation.name();
  }

  private synchronized Tally create(Key key, Operation operation) {
    Tally known = tallies.get(key);
    if (known != null) {
      return known;
    }
    boolean timed = isTimed(key, operation);
    int series = timed ? SERIES_PER_KEY : 1;
    Tally tally;
    if (series <= room) {
      room -= series;
      DurationHistogram durations = timed ? new DurationHistogram(BOUNDS_SECONDS) : null;
      tally = new Tally(key, new LongAdder(), durations, POLLS.contains(key.operation()));
    } else {
      tally =
          tallies.computeIfAbsent(
              new Key(OVERFLOW, key.protocol(), key.outcome()),
              overflow -> new Tally(overflow, new LongAdder(), null, false));
    }
    tallies.put(key, tally);
    return tally;
  }

  private static boolean isTimed(Key key, Operation operation) {
    MethodDescriptor rpc = operation.rpc();
    String name = key.operation();
    return (rpc == null || !(rpc.isServerStreaming() || rpc.isClientStreaming()))
        && !UNTIMED.contains(name)
        && !name.startsWith("grpc.reflection.")
        // Over HTTP, this operation also downloads artifacts of any size.
        && !(key.protocol().equals("http") && name.equals(DOWNLOAD));
  }

  private static boolean asksToWait(Dispatcher.Call call) {
    return switch (call.request()) {
      case FetchRequest fetch -> isPositive(fetch.getWait());
      case ArmadaJobsRequest jobs -> isPositive(jobs.getWait());
      case ReadLogRequest log -> log.getWaitSeconds() > 0;
      case null, default -> false;
    };
  }

  private static boolean isPositive(Duration wait) {
    return wait.getSeconds() > 0 || wait.getNanos() > 0;
  }

  public void collect(Scrape scrape) {
    var calls = scrape.counters("signalbox_calls_total", "Calls that have ended.");
    var durations =
        scrape.histograms(
            "signalbox_call_duration_seconds", "Duration of calls, except streams and long polls.");
    int omitted = 0;
    for (Map.Entry<Key, Tally> entry : tallies.entrySet()) {
      Key key = entry.getKey();
      Tally tally = entry.getValue();
      if (!key.equals(tally.key())) {
        omitted++;
        continue;
      }
      String[] labels = {
        "operation", key.operation(), "protocol", key.protocol(), "outcome", key.outcome().name()
      };
      calls.add(tally.calls().sum(), labels);
      if (tally.durations() != null) {
        durations.add(tally.durations(), labels);
      }
    }
    scrape.omitted("call", omitted);
  }
}
