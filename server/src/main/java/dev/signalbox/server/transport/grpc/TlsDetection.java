package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.AbstractSniHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serves TLS and plaintext on one port, and chooses the certificate for each connection. So a
 * running server can turn TLS on or replace its certificate, and a plaintext client gets an error
 * message. gRPC has no public API for this.
 */
record TlsDetection(ServerTls tls) implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final byte TLS_HANDSHAKE = 0x16;
  private static final AsciiString SCHEME = AsciiString.of("https");

  @Override
  public AsciiString scheme() {
    return SCHEME;
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstByte(grpc);
  }

  @Override
  public void close() {
    // There are no resources to release.
  }

  /** Adds gRPC's own negotiator to the pipeline, and fires the event that starts it. */
  private static void negotiate(
      ChannelHandlerContext context, ChannelHandler negotiator, Object start) {
    context.pipeline().addAfter(context.name(), null, negotiator);
    context.fireUserEventTriggered(start);
  }

  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private final GrpcHttp2ConnectionHandler grpc;
    private Object start = InternalProtocolNegotiationEvent.getDefault();

    FirstByte(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ProtocolNegotiationEvent) {
        start = event;
      } else {
        context.fireUserEventTriggered(event);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      if (bytes.isReadable()) {
        // If TLS is off, answer a handshake in plaintext, so that the client can tell.
        if (bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE && tls.isOn()) {
          context.pipeline().addAfter(context.name(), null, new ServerName(grpc, start));
        } else {
          negotiate(context, InternalProtocolNegotiators.serverPlaintext().newHandler(grpc), start);
        }
        context.fireChannelRead(bytes);
        context.pipeline().remove(this);
      } else {
        bytes.release();
      }
    }
  }

  private final class ServerName extends AbstractSniHandler<Optional<SslContext>> {
    private static final int HELLO_BYTES_MAX = 64 * 1024;
    private static final long HELLO_MS_MAX = 10_000;

    private final GrpcHttp2ConnectionHandler grpc;
    private final Object start;

    ServerName(GrpcHttp2ConnectionHandler grpc, Object start) {
      super(HELLO_BYTES_MAX, HELLO_MS_MAX);
      this.grpc = grpc;
      this.start = start;
    }

    @Override
    protected Future<Optional<SslContext>> lookup(
        ChannelHandlerContext context, @Nullable String name) {
      return context.executor().newSucceededFuture(tls.grpc(ClusterTrust.SERVER_NAME.equals(name)));
    }

    @Override
    protected void onLookupComplete(
        ChannelHandlerContext context, @Nullable String name, Future<Optional<SslContext>> found) {
      Optional<SslContext> ssl = found.isSuccess() ? found.getNow() : Optional.empty();
      if (ssl.isEmpty()) {
        var _ = context.close();
      } else {
        negotiate(
            context, InternalProtocolNegotiators.serverTls(ssl.get()).newHandler(grpc), start);
        context.pipeline().remove(this);
      }
    }
  }
}
