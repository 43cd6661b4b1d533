package dev.signalbox.server.rpc;

import dev.signalbox.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Signs the job ids of SQLFlow's clients. Their Fetch carries no token, so the job id stands in for
 * the token that submitted the run: {@code RUN_TOKEN.TOKEN_ID.SIGNATURE}. It is a credential.
 */
public final class SqlFlowJobIds {
  private static final char SEPARATOR = '.';
  private static final int SIGNATURE_BYTES = 16;

  private final byte[] key;

  public SqlFlowJobIds(byte[] clusterKey) {
    this.key = clusterKey.clone();
  }

  /** Creates the job id. For a caller without an API token, it is just the run token. */
  public String issue(String runToken, Caller submitter) {
    return submitter.tokenId().isEmpty()
        ? runToken
        : signed(runToken + SEPARATOR + submitter.tokenId());
  }

  /** Whether the job id has the signed format. Does not verify the signature. */
  public static boolean isSigned(String jobId) {
    return jobId.indexOf(SEPARATOR) >= 0;
  }

  /** Extracts the run token without verifying the signature. */
  public static String runToken(String jobId) {
    return isSigned(jobId) ? jobId.substring(0, jobId.indexOf(SEPARATOR)) : jobId;
  }

  /** The id of the submitter's token; empty if the job id is unsigned or forged. */
  public Optional<String> tokenId(String jobId) {
    int first = jobId.indexOf(SEPARATOR);
    int last = jobId.lastIndexOf(SEPARATOR);
    boolean valid =
        first < last
            && MessageDigest.isEqual(bytes(signed(jobId.substring(0, last))), bytes(jobId));
    return valid ? Optional.of(jobId.substring(first + 1, last)) : Optional.empty();
  }

  private String signed(String text) {
    byte[] mac = Hashes.hmac(key).doFinal(bytes("signalbox sqlflow job\0" + text));
    return text + SEPARATOR + HexFormat.of().formatHex(mac, 0, SIGNATURE_BYTES);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
