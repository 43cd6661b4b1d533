package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster's certificate authority (CA).
 *
 * @param certificate the content of each server's {@code ca.pem}: certificates in PEM form, the
 *     CA's own first. Once the CA has changed, a line with the version precedes them
 * @param sealedKey its private key, encrypted with the cluster's key
 * @param enforced false while clients and nodes without credentials are still admitted
 */
public record Authority(String certificate, String sealedKey, boolean enforced)
    implements AuthRecord {
  public static final Kind<Authority> KIND =
      new Kind<>(1, Authority.class, in -> new Authority(in.string(), in.string(), in.bool()));

  private static final Pattern VERSION = Pattern.compile("(?m)^Signalbox CA version (\\d{1,9})$");

  /** The number of times that the CA was renewed, replaced or retired. */
  public int version() {
    return versionIn(certificate);
  }

  /** Reads the CA's version, which is embedded in the PEM text so that every copy has it. */
  public static int versionIn(String pem) {
    Matcher found = VERSION.matcher(pem);
    return found.find() ? Integer.parseInt(found.group(1)) : 0;
  }

  public static String withVersion(int version, String pem) {
    return version == 0 ? pem : "Signalbox CA version " + version + "\n" + pem;
  }

  public Authority enforce() {
    return new Authority(certificate, sealedKey, true);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    if (version() > 0) {
      out.uses(Feature.CA_ROTATION);
    }
    out.string(certificate).string(sealedKey).bool(enforced);
  }
}
