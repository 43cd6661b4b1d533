package dev.signalbox.armada.scripted;

import dev.signalbox.api.armada.EventGrpc;
import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.api.armada.JobSetRequest;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A fake Armada that sends scripted events in the real wire format. It can disconnect, stall,
 * repeat events, and restart on the same port with its event history.
 */
public final class ScriptedArmada implements AutoCloseable {
  private final Map<String, List<EventStreamMessage>> said = new HashMap<>();
  private final List<Stream> streams = new ArrayList<>();
  private final ScriptedJobs jobs = new ScriptedJobs(this);
  private final List<String> cursors = new ArrayList<>();
  private final List<String> authorizations = new ArrayList<>();
  private @Nullable Server server;
  private int port;
  private long messages;

  /** The number of the last message that may be delivered. See {@link #hold}. */
  private long deliverableUpTo = Long.MAX_VALUE;

  private @Nullable Status rejection;

  private ScriptedArmada() {}

  /** Starts a fake Armada on a free loopback port. */
  public static ScriptedArmada start() throws IOException {
    return start(0);
  }

  public static ScriptedArmada start(int port) throws IOException {
    ScriptedArmada armada = new ScriptedArmada();
    armada.port = port;
    armada.begin();
    return armada;
  }

  /** Starts again, at the same port. */
  public void begin() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .intercept(new AuthorizationRecorder())
            .addService(new Events());
    for (BindableService service : jobs.services()) {
      builder.addService(service);
    }
    Server begun = builder.build().start();
    synchronized (this) {
      server = begun;
      port = begun.getPort();
    }
  }

  /** Stops the server and all streams, but keeps the event history. */
  public void stop() {
    Server ending = server;
    if (ending != null) {
      try {
        ending.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    synchronized (this) {
      streams.clear();
    }
  }

  public void await() throws InterruptedException {
    Server running = server;
    if (running != null) {
      running.awaitTermination();
    }
  }

  public String address() {
    return "127.0.0.1:" + port;
  }

  /** The fake services for submitting and querying jobs. */
  public ScriptedJobs jobs() {
    return jobs;
  }

  /** Publishes an event to all streams of a job set. */
  public synchronized void say(String queue, String set, EventMessage event) {
    EventStreamMessage message =
        EventStreamMessage.newBuilder()
            .setId("1700000000000:" + ++messages + ":0:1")
            .setMessage(event)
            .build();
    said.computeIfAbsent(queue + "/" + set, each -> new ArrayList<>()).add(message);
    if (deliverableUpTo == Long.MAX_VALUE) {
      streams.stream()
          .filter(stream -> stream.set.equals(queue + "/" + set))
          .forEach(stream -> stream.observer.onNext(message));
    }
  }

  /** Withholds new events and stream completions until {@link #release}. */
  public synchronized void hold() {
    deliverableUpTo = messages;
  }

  /** Delivers the events withheld since {@link #hold}. */
  public synchronized void release() {
    long from = deliverableUpTo;
    deliverableUpTo = Long.MAX_VALUE;
    for (Stream stream : List.copyOf(streams)) {
      deliver(stream, from);
    }
  }

  /** Ends all streams, and rejects new ones with this status. Null accepts them again. */
  public synchronized void reject(@Nullable Status why) {
    rejection = why;
    cut();
  }

  private void deliver(Stream stream, long from) {
    said.getOrDefault(stream.set, List.of()).stream()
        .filter(message -> isBetween(from, number(message.getId()), deliverableUpTo))
        .forEach(stream.observer::onNext);
    if (!stream.watch && deliverableUpTo == Long.MAX_VALUE) {
      streams.remove(stream);
      stream.observer.onCompleted();
    }
  }

  /** Resends all events of a job set to its open streams. */
  public synchronized void repeat(String queue, String set) {
    for (Stream stream : streams) {
      if (stream.set.equals(queue + "/" + set)) {
        said.getOrDefault(stream.set, List.of()).forEach(stream.observer::onNext);
      }
    }
  }

  /** Stops sending to the open streams without closing them. New streams work normally. */
  public synchronized void fallSilent() {
    streams.clear();
  }

  /** Ends all streams with an error. */
  public synchronized void cut() {
    List<Stream> ending = List.copyOf(streams);
    streams.clear();
    ending.forEach(
        stream ->
            stream.observer.onError(
                Status.UNAVAILABLE.withDescription("cut").asRuntimeException()));
  }

  /** The number of open watch streams. */
  public synchronized int streams() {
    return (int) streams.stream().filter(Stream::watch).count();
  }

  /** The message id from which each stream started; empty if from the beginning. */
  public synchronized List<String> cursors() {
    return List.copyOf(cursors);
  }

  /** The authorization header of each call, in order; empty if a call had none. */
  public synchronized List<String> authorizations() {
    return List.copyOf(authorizations);
  }

  @Override
  public void close() {
    stop();
  }

  private record Stream(
      String set, boolean watch, ServerCallStreamObserver<EventStreamMessage> observer) {}

  private final class Events extends EventGrpc.EventImplBase {
    @Override
    public void getJobSetEvents(
        JobSetRequest request, StreamObserver<EventStreamMessage> observer) {
      String set = request.getQueue() + "/" + request.getId();
      Stream stream =
          new Stream(
              set, request.getWatch(), (ServerCallStreamObserver<EventStreamMessage>) observer);
      stream.observer.setOnCancelHandler(() -> left(stream));
      synchronized (ScriptedArmada.this) {
        if (!request.getWatch()) {
          cursors.add(request.getFromMessageId());
        }
        if (rejection != null) {
          observer.onError(rejection.asRuntimeException());
          return;
        }
        streams.add(stream);
        deliver(
            stream, request.getFromMessageId().isEmpty() ? 0 : number(request.getFromMessageId()));
      }
    }
  }

  private synchronized void left(Stream stream) {
    streams.remove(stream);
  }

  private static boolean isBetween(long from, long number, long to) {
    return number > from && number <= to;
  }

  private static long number(String id) {
    return Long.parseLong(id.split(":", -1)[1]);
  }

  private final class AuthorizationRecorder implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(
        ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
      String said = headers.get(AUTHORIZATION);
      synchronized (ScriptedArmada.this) {
        authorizations.add(said == null ? "" : said);
      }
      return next.startCall(call, headers);
    }
  }
}
