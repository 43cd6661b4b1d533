package dev.signalbox.server.cluster;

import dev.signalbox.core.codec.Hashes;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/** A credential for members or workers, derived from the cluster key. */
public final class MemberKey {
  public static final Metadata.Key<String> HEADER =
      Metadata.Key.of("signalbox-member", Metadata.ASCII_STRING_MARSHALLER);

  private final String proof;

  public MemberKey(byte[] clusterKey) {
    this(clusterKey, "signalbox member");
  }

  private MemberKey(byte[] clusterKey, String use) {
    proof =
        HexFormat.of()
            .formatHex(Hashes.hmac(clusterKey).doFinal(use.getBytes(StandardCharsets.US_ASCII)));
  }

  /** Returns the credential that authorizes only worker calls. */
  public static MemberKey ofWorkers(byte[] clusterKey) {
    return new MemberKey(clusterKey, "signalbox worker");
  }

  public String proof() {
    return proof;
  }

  public boolean proves(String given) {
    return MessageDigest.isEqual(
        proof.getBytes(StandardCharsets.US_ASCII), given.getBytes(StandardCharsets.US_ASCII));
  }
}
