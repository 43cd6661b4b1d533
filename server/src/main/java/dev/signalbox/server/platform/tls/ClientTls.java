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
import java.util.Set;
import java.util.stream.Collectors;

/** Connects to the servers of one cluster over TLS. */
public final class ClientTls {
  private final SslContext context;

  /** An additional check that may reject a server whose certificate is valid. */
  public interface NodeCheck {
    /** For a client that has no list of the cluster's nodes. */
    NodeCheck NONE = (_, _) -> {};

    void check(NodeName node, PublicKey key) throws CertificateException;
  }

  private ClientTls(SslContextBuilder builder, Set<String> clusters, NodeCheck check)
      throws IOException {
    var trust =
        new ClusterTrust(
            clusters,
            (_, _, _) -> {
              throw new CertificateException(
                  "the server's certificate was issued by another cluster's CA, or this node knows only a retired CA");
            },
            (chain, _, _) -> check.check(NodeName.of(chain[0]), chain[0].getPublicKey()));
    this.context = builder.trustManager(trust).build();
  }

  /** Does not verify the server. Use it only for calls that would otherwise be in plaintext. */
  public static NettyChannelBuilder unverified(String address) throws IOException {
    var any = new ClusterTrust(Set.of(), (_, _, _) -> {}, (_, _, _) -> {});
    return NettyChannelBuilder.forTarget(address)
        .sslContext(GrpcSslContexts.forClient().trustManager(any).build());
  }

  /** Creates the TLS client of a joining server or worker, which has only a join token. */
  public static ClientTls joining(Credential token) throws IOException {
    return new ClientTls(GrpcSslContexts.forClient(), Set.of(token.cluster()), NodeCheck.NONE);
  }

  /** The client of a server or worker. It trusts the CAs in its own certificate's chain. */
  public static ClientTls of(CertifiedKey identity, NodeCheck check) throws IOException {
    return new ClientTls(
        GrpcSslContexts.forClient().keyManager(identity.key(), identity.chainArray()),
        identity.chain().stream().skip(1).map(ClusterTrust::clusterOf).collect(Collectors.toSet()),
        check);
  }

  public NettyChannelBuilder channel(String address) {
    return NettyChannelBuilder.forTarget(address)
        .sslContext(context)
        .overrideAuthority(ClusterTrust.SERVER_NAME);
  }
}
