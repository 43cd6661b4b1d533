package dev.signalbox.server.cluster;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.LinkRequest;
import dev.signalbox.api.members.v1.LinkResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.MembersGrpc.MembersBlockingStub;
import dev.signalbox.api.members.v1.RaftMessage;
import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.members.v1.RenewResponse;
import dev.signalbox.core.run.FlowRules;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.MemberCalls;
import dev.signalbox.worker.background.Uncaught;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Lazily opened connections to other members: for each address, one for Raft and one for other
 * calls. Tracks members that timed out, so that callers can prefer responsive ones.
 */
public final class MemberChannels implements MemberCalls, AutoCloseable {
  /** A Raft message holds one large entry or several small ones, plus some metadata. */
  public static final int MESSAGE_BYTES_MAX = Log.ENTRY_BYTES_MAX + 256 * 1024;

  /** The largest response is a whole run, with its expanded tasks and their outputs. */
  private static final int RESPONSE_BYTES_MAX = 3 * FlowRules.RUN_BYTES_MAX;

  /** The timeout after which a Raft call is retried. It allows for a slow disk. */
  private static final long RAFT_MS_MAX = 5_000;

  /**
   * A short connect timeout, because a replaced pod's old address drops packets, and gRPC repeats
   * the DNS lookup only after a failure.
   */
  private static final int CONNECT_MS_MAX = 4_000;

  private static final long KEEP_ALIVE_S = 10;
  private static final long RETIRE_S = 5;

  /**
   * Messages up to this size fit into HTTP/2's initial flow-control window, and are sent whole. A
   * failed larger one may leave unsent data buffered, so its connection is closed.
   */
  private static final int SENT_AT_ONCE_BYTES = 60_000;

  private final ConcurrentHashMap<String, ManagedChannel> raftChannels = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  private final Map<ManagedChannel, MemberLink> links = new ConcurrentHashMap<>();

  private final Set<String> silent = ConcurrentHashMap.newKeySet();

  private final byte[] clusterKey;
  private final Executor blocking;
  private volatile Optional<ClientTls> tls = Optional.empty();

  public MemberChannels(byte[] clusterKey, Executor blocking) {
    this.clusterKey = clusterKey.clone();
    this.blocking = blocking;
  }

  /** Replaces all connections. New ones use this TLS identity, or the shared key if it is empty. */
  public synchronized void use(Optional<ClientTls> identity) {
    tls = identity;
    for (var open : List.of(raftChannels, channels)) {
      for (String address : open.keySet()) {
        ManagedChannel old = open.remove(address);
        if (old != null) {
          retire(old);
        }
      }
    }
  }

  /**
   * Reconnects with a new certificate, using each old connection until its replacement is ready.
   * All servers switch to a new CA at once, and slow handshakes must not cause an election.
   */
  public synchronized void reconnect(ClientTls identity) {
    tls = Optional.of(identity);
    for (var open : List.of(raftChannels, channels)) {
      for (String address : open.keySet()) {
        ManagedChannel next = connect(address);
        var settled =
            new CompletableFuture<Void>()
                .completeOnTimeout(null, CONNECT_MS_MAX, TimeUnit.MILLISECONDS);
        whenSettled(next, settled);
        Uncaught.watch(settled.thenRun(() -> swap(open, address, next, identity)));
      }
    }
  }

  private static void whenSettled(ManagedChannel channel, CompletableFuture<Void> settled) {
    ConnectivityState state = channel.getState(true);
    if (!settled.isDone()
        && (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING)) {
      channel.notifyWhenStateChanged(state, () -> whenSettled(channel, settled));
    } else {
      settled.complete(null);
    }
  }

  private synchronized void swap(
      Map<String, ManagedChannel> open, String address, ManagedChannel next, ClientTls identity) {
    ManagedChannel old = open.get(address);
    if (old != null
        && !old.isShutdown()
        && tls.equals(Optional.of(identity))
        && open.replace(address, old, next)) {
      retire(old);
    } else {
      retire(next);
    }
  }

  private void retire(ManagedChannel channel) {
    // Delays the shutdown, because a caller may have just obtained the channel.
    CompletableFuture.delayedExecutor(RETIRE_S, TimeUnit.SECONDS).execute(channel::shutdown);
    MemberLink link = links.remove(channel);
    if (link != null) {
      link.retire();
    }
  }

  /** The channel to a member for calls other than Raft's. */
  public Channel channel(String address) {
    return open(channels, address);
  }

  private ManagedChannel open(Map<String, ManagedChannel> known, String address) {
    ManagedChannel channel = known.get(address);
    if (channel != null) {
      return channel;
    }
    synchronized (this) {
      return known.computeIfAbsent(address, this::connect);
    }
  }

  /** Returns a stub for a member. Its calls throw {@link StatusRuntimeException} on a timeout. */
  public MembersBlockingStub member(String address, long msMax) {
    return stub(awake(address), msMax);
  }

  /** Returns the channel to a member for any service, skipping its reconnect backoff. */
  public ManagedChannel awake(String address) {
    if (address.isEmpty()) {
      throw Status.UNAVAILABLE.withDescription("its address is not known yet").asRuntimeException();
    }
    return awake(open(channels, address));
  }

  private static MembersBlockingStub stub(ManagedChannel channel, long msMax) {
    return MembersGrpc.newBlockingStub(awake(channel))
        .withDeadlineAfter(msMax, TimeUnit.MILLISECONDS);
  }

  private static ManagedChannel awake(ManagedChannel channel) {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // Otherwise gRPC would wait up to two minutes before reconnecting to a restarted member.
      channel.resetConnectBackoff();
    }
    return channel;
  }

  /** Whether the last call to the member timed out. */
  public boolean isSilent(Member member) {
    return silent.contains(member.address());
  }

  private ManagedChannel connect(String address) {
    Optional<ClientTls> identity = tls;
    NettyChannelBuilder builder = builder(address, identity, blocking);
    if (identity.isEmpty()) {
      builder.intercept(proving(new MemberKey(clusterKey).proof()));
    }
    ManagedChannel channel = builder.intercept(new OutcomeRecorder(address)).build();
    links.put(channel, new MemberLink(channel, status -> ended(address, status)));
    return channel;
  }

  /** See {@link MemberLink#send}. */
  Optional<CompletableFuture<LinkResponse>> send(
      String address, LinkRequest.Builder call, long msMax) {
    return link(address).flatMap(link -> link.send(call, msMax));
  }

  private Optional<MemberLink> link(String address) {
    return address.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(links.get(open(channels, address)));
  }

  /** Throws {@link StatusRuntimeException} if there is no answer in time. */
  RenewResponse renew(String address, RenewRequest request, long msMax) {
    return link(address)
        .flatMap(link -> link.call(LinkRequest.newBuilder().setRenew(request), msMax))
        .map(LinkResponse::getRenew)
        .orElseGet(() -> member(address, msMax).renew(request));
  }

  /** Opens a dedicated connection whose calls carry proof of the cluster key. */
  public static ManagedChannel connect(String address, String proof, Executor blocking) {
    return builder(address, Optional.empty(), blocking).intercept(proving(proof)).build();
  }

  private static ClientInterceptor proving(String proof) {
    Metadata headers = new Metadata();
    headers.put(MemberKey.HEADER, proof);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  private final class OutcomeRecorder implements ClientInterceptor {
    private final String address;

    private OutcomeRecorder(String address) {
      this.address = address;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  if (method.getType() != MethodDescriptor.MethodType.BIDI_STREAMING) {
                    ended(address, status);
                  }
                  super.onClose(status, trailers);
                }
              },
              headers);
        }
      };
    }
  }

  private void ended(String address, Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      silent.add(address);
    } else {
      silent.remove(address);
    }
  }

  /** Opens a dedicated connection that sends no shared key. */
  public static ManagedChannel connect(String address, Optional<ClientTls> tls, Executor blocking) {
    return builder(address, tls, blocking).build();
  }

  private static NettyChannelBuilder builder(
      String address, Optional<ClientTls> tls, Executor blocking) {
    return tls.map(each -> each.channel(address))
        .orElseGet(() -> NettyChannelBuilder.forTarget(address).usePlaintext())
        .executor(blocking)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
        .maxInboundMessageSize(RESPONSE_BYTES_MAX)
        // A fixed window, because gRPC's automatic tuning sends a ping after every response.
        .flowControlWindow(MESSAGE_BYTES_MAX)
        .keepAliveTime(KEEP_ALIVE_S, TimeUnit.SECONDS);
  }

  @Override
  public byte[] call(String address, byte[] request) throws IOException {
    RaftMessage message =
        RaftMessage.newBuilder().setData(UnsafeByteOperations.unsafeWrap(request)).build();
    if (address.isEmpty()) {
      throw new IOException("the member's address is not known yet");
    }
    ManagedChannel channel = open(raftChannels, address);
    try {
      return Optional.ofNullable(links.get(channel))
          .flatMap(link -> link.call(LinkRequest.newBuilder().setRaft(message), RAFT_MS_MAX))
          .map(LinkResponse::getRaft)
          .orElseGet(() -> stub(channel, RAFT_MS_MAX).raft(message))
          .getData()
          .toByteArray();
    } catch (StatusRuntimeException e) {
      if (request.length > SENT_AT_ONCE_BYTES
          && channel.getState(false) == ConnectivityState.READY) {
        // Closes the connection to avoid a leak: if a server rejects a message before reading all
        // of it, gRPC keeps the unsent part in direct memory until then.
        raftChannels.remove(address, channel);
        links.remove(channel);
        channel.shutdownNow();
      }
      // Omits the cause, because the Raft threads log the exception on every retry.
      throw new IOException(address + " is not responding: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    raftChannels.values().forEach(ManagedChannel::shutdownNow);
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
