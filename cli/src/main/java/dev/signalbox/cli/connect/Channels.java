package dev.signalbox.cli.connect;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** Opens gRPC channels on a single event loop thread, which is enough for the CLI. */
final class Channels implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 80 * 1024 * 1024;
  private static final int METADATA_BYTES_MAX = 32 * 1024;

  /** Needed because connecting to a machine that is down hangs instead of failing. */
  private static final int CONNECT_MS_MAX = 5_000;

  private static final int KEEP_ALIVE_S = 15;
  private static final int KEEP_ALIVE_ANSWER_S = 5;
  private final MultiThreadIoEventLoopGroup loop;

  Channels() {
    // Skip Netty's search for a logging framework, because its log is not used.
    InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    // The NIO transport needs no library unpacked to a temporary file.
    System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  }

  ManagedChannel open(InetSocketAddress address, Credentials credentials) {
    return credentials
        .apply(NettyChannelBuilder.forAddress(address))
        .eventLoopGroup(loop)
        .channelType(NioSocketChannel.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
        .keepAliveTime(KEEP_ALIVE_S, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_ANSWER_S, TimeUnit.SECONDS)
        .directExecutor()
        .disableRetry()
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .build();
  }

  /** Ends the event loop: a JVM's exit waits 300 ms for a thread that sits in a native call. */
  @Override
  public void close() {
    loop.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS).awaitUninterruptibly(200);
  }
}
