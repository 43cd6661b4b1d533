package dev.signalbox.server.security.audit;

import com.google.protobuf.Message;
import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.rpc.CallKind;
import dev.signalbox.server.rpc.CallObserver;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ClientAddresses;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Status;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Decides which calls are audited, and queues them. Runs on the thread that ends a call. */
final class Recorder implements CallObserver {
  private static final String OWN_PACKAGE = "signalbox.v1.";
  private static final String MEMBERS_PACKAGE = "signalbox.members.v1.";

  private final BooleanSupplier enabled;
  private final BooleanSupplier recordsReads;
  private final ClientAddresses addresses;
  private final CallEntries entries;
  private final AuditWriter writer;
  private final InstantSource clock = InstantSource.system();
  private final RepeatedCalls denials = new RepeatedCalls(System.nanoTime(), true);
  private final RepeatedCalls reads = new RepeatedCalls(System.nanoTime(), false);
  private final LongAdder denied = new LongAdder();

  Recorder(
      BooleanSupplier enabled,
      BooleanSupplier recordsReads,
      ClientAddresses addresses,
      CallEntries entries,
      AuditWriter writer) {
    this.enabled = enabled;
    this.recordsReads = recordsReads;
    this.addresses = addresses;
    this.entries = entries;
    this.writer = writer;
  }

  @Override
  public void started(Dispatcher.Call call) {
    if (call.kind() == CallKind.CHANGE && enabled.getAsBoolean()) {
      queue(call, base(call).setOutcome(CallEntries.STARTED).build());
    }
  }

  @Override
  public void ended(Dispatcher.Call call) {
    if (isDenial(call)) {
      denied.increment();
      if (enabled.getAsBoolean()) {
        denial(call);
      }
    } else if (isUsersRead(call) && recordsReads.getAsBoolean()) {
      read(call);
    } else if (call.kind().mayChange() && enabled.getAsBoolean() && isChange(call)) {
      boolean ok = call.outcome() == Status.Code.OK;
      queue(
          call,
          base(call)
              .setOutcome(ok ? CallEntries.OK : CallEntries.FAILED)
              .setErrorCode(ok ? "" : code(call))
              .build());
    }
  }

  private static boolean isUsersRead(Dispatcher.Call call) {
    return call.kind() == CallKind.READ
        && call.operation().role().isPresent()
        && !call.caller().grants().isEmpty();
  }

  /** Failed and cancelled reads are recorded too, because they may already have sent data. */
  private void read(Dispatcher.Call call) {
    boolean ok = call.outcome() == Status.Code.OK || call.outcome() == Status.Code.CANCELLED;
    AuditEntry entry =
        base(call)
            .setOutcome(ok ? CallEntries.OK : CallEntries.FAILED)
            .setErrorCode(ok ? "" : code(call))
            .setResource(CallEntries.text(call.resource(), new Details(call::withoutToken)))
            .build();
    if (reads.isFirst(entry)) {
      queue(call, entry);
    }
  }

  private static boolean isDenial(Dispatcher.Call call) {
    return switch (call.outcome()) {
      case OK -> false;
      case UNAUTHENTICATED, PERMISSION_DENIED -> true;
      default -> call.error().filter(ServiceException::isDenial).isPresent();
    };
  }

  private static boolean isChange(Dispatcher.Call call) {
    if (call.caller().kind() == Caller.Kind.WORKER) {
      return false; // Workers' artifact uploads are not audited.
    }
    if (call.kind() == CallKind.WEBHOOK) {
      // Audit webhook calls individually only if the sender is authenticated.
      return call.response() != null
          || call.error().filter(error -> !error.tokenHolder().isEmpty()).isPresent();
    }
    if (call.kind() == CallKind.CHUNK) {
      Message request = call.request();
      return request != null
          && CallEntries.field(request, "offset").isEmpty()
          && CallEntries.field(request, "data").isPresent();
    }
    // A call that was rejected before its caller was identified, as during startup, had no effect.
    return call.kind() == CallKind.PUBLIC
        ? CallEntries.login(call.response()).isPresent()
        : !call.caller().equals(Caller.NOBODY);
  }

  private void denial(Dispatcher.Call call) {
    Details details = new Details(call::withoutToken);
    AuditEntry.Builder entry =
        base(call)
            .setOutcome(CallEntries.DENIED)
            .setErrorCode(code(call))
            .setResource(CallEntries.text(call.resource(), details));
    call.error().ifPresent(error -> explain(error, entry));
    AuditEntry denial = entry.build();
    if (!denials.isFirst(denial)) {
      return;
    }
    if (call.kind() == CallKind.PUBLIC || call.kind() == CallKind.INTERNAL) {
      writer.offer(() -> List.of(denial), 0);
    } else {
      queue(call, denial);
    }
  }

  private static void explain(ServiceException error, AuditEntry.Builder entry) {
    if (!error.tokenId().isEmpty()) {
      entry.setTokenId(error.tokenId()).setCaller(Details.cut(error.tokenHolder()));
    }
    // Record only auth and rate limit messages, because others may quote the request.
    if (List.of("AUTH", "SSO").contains(error.code().area()) || error.retryAfterMs() > 0) {
      entry.putDetails("cause", Details.withoutCredentials(error.text()));
    }
  }

  private void queue(Dispatcher.Call call, AuditEntry base) {
    long bytes = call.retainedBytes();
    if (writer.hasRoom(bytes)) {
      writer.offer(() -> describe(entries, call, base), bytes);
    } else {
      // There is no room for the request and response, so the smaller entries are built now. This
      // thread must not block, so runs' namespaces are not looked up on disk.
      List<AuditEntry> described = describe(new CallEntries(_ -> Optional.empty()), call, base);
      described.forEach(entry -> writer.offer(() -> List.of(entry), entry.getSerializedSize()));
    }
  }

  /** Repeated denials of batch items are only counted, like those of whole calls. */
  private List<AuditEntry> describe(CallEntries source, Dispatcher.Call call, AuditEntry base) {
    List<AuditEntry> all = source.of(call, base);
    return base.getOutcome().equals(CallEntries.DENIED)
        ? all
        : all.stream()
            .filter(
                entry -> !entry.getOutcome().equals(CallEntries.DENIED) || denials.isFirst(entry))
            .toList();
  }

  /** Cannot be deferred: it reads request headers, which are gone once an HTTP call has ended. */
  private AuditEntry.Builder base(Dispatcher.Call call) {
    InetAddress peer = call.arrival().connection().remote().getAddress();
    InetAddress client = addresses.of(call.arrival());
    return AuditEntry.newBuilder()
        .setTime(AuditTimes.timestamp(clock.instant()))
        .setCaller(call.caller().equals(Caller.NOBODY) ? "" : Details.cut(call.caller().name()))
        .setTokenId(call.caller().tokenId())
        .setAddress(Details.cut(client.getHostAddress()))
        .setProxy(client.equals(peer) ? "" : peer.getHostAddress())
        .setProtocol(call.arrival().protocol())
        .setOperation(operation(call.operation().name()))
        .setCount(1);
  }

  /** Strips our package prefix. Truncates, because a proxied method can have any name. */
  static String operation(String name) {
    for (String prefix : List.of(OWN_PACKAGE, MEMBERS_PACKAGE)) {
      if (name.startsWith(prefix)) {
        return Details.cut(name.substring(prefix.length()));
      }
    }
    return Details.cut(name);
  }

  private static String code(Dispatcher.Call call) {
    return call.error().map(error -> error.code().id()).orElse(call.outcome().name());
  }

  /** Queues the counts of repeated calls when they are due, or at once if {@code early} is set. */
  void queueRepeats(boolean early) {
    List<AuditEntry> repeats =
        Stream.of(denials, reads)
            .flatMap(calls -> calls.take(System.nanoTime(), early).stream())
            .toList();
    if (!repeats.isEmpty()) {
      writer.offer(() -> repeats.stream().map(entries::withNamespace).toList(), 0);
    }
  }

  void metrics(Scrape scrape) {
    scrape.counter(
        "signalbox_denied_calls_total",
        "Calls that were denied for their credentials, roles or rate.",
        denied.sum());
  }
}
