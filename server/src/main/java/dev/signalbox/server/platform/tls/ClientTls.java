package dev.signalbox.server.platform.tls;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.CertificateException;

/** Connects to the servers of one cluster over TLS. */
public final class ClientTls {
  private final SslContext context;

  /** Decides about a server whose certificate is valid. */
  public interface NodeCheck {
    /** For a client that has no list of the cluster's nodes. */
    NodeCheck NONE = (_, _) -> {};

    void check(NodeName node, PublicKey key) throws CertificateException;
  }

  private ClientTls(SslContextBuilder builder, String cluster, NodeCheck check) throws IOException {
    var trust =
        new ClusterTrust(
            cluster,
            (_, _, _) -> {
              throw new CertificateException(
                  "the server's certificate was issued by another cluster's CA");
            },
            (chain, _, _) -> check.check(NodeName.of(chain[0]), chain[0].getPublicKey()));
    this.context = builder.trustManager(trust).build();
  }

  /** For a node that has only a join token. */
  public static ClientTls joining(Credential token) throws IOException {
    return new ClientTls(GrpcSslContexts.forClient(), token.cluster(), NodeCheck.NONE);
  }

  /** For a node with a certificate, whose chain ends with the CA. */
  public static ClientTls of(CertifiedKey identity, NodeCheck check) throws IOException {
    return new ClientTls(
        GrpcSslContexts.forClient().keyManager(identity.key(), identity.chainArray()),
        ClusterTrust.clusterOf(identity.chain().getLast()),
        check);
  }

  public NettyChannelBuilder channel(String address) {
    return NettyChannelBuilder.forTarget(address)
        .sslContext(context)
        .overrideAuthority(ClusterTrust.SERVER_NAME);
  }
}
