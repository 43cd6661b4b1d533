package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.rpc.PeerConnection;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.util.Objects;

/** Gives each gRPC connection its {@link PeerConnection}. */
final class PeerFilter extends ServerTransportFilter {
  static final Attributes.Key<PeerConnection> CONNECTION = Attributes.Key.create("signalbox-peer");

  @Override
  public Attributes transportReady(Attributes attributes) {
    var connection =
        new PeerConnection(
            (InetSocketAddress)
                Objects.requireNonNull(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
            (InetSocketAddress)
                Objects.requireNonNull(attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)),
            attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    return attributes.toBuilder().set(CONNECTION, connection).build();
  }
}
