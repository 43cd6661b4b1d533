package dev.signalbox.server.security.rotation;

import com.google.protobuf.ByteString;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.SecretKeyRing;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.state.State;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.server.rpc.ServiceException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's copy of the keys that encrypt secrets. The replicated state holds them, encrypted
 * for each server, so a key is available as soon as any secret that uses it. Thread-safe.
 */
public final class SecretKeys implements SecretSeal.Keys {
  static final int KEY_BYTES = 32;

  private static final Logger LOG = LoggerFactory.getLogger(SecretKeys.class);

  /** A key ring with its decrypted keys, concatenated; empty if this server cannot decrypt them. */
  private record Opened(SecretKeyRing ring, ByteString keys) {}

  private final byte[] clusterKey;
  private final TlsDirectory files;
  private volatile Supplier<AuthState> state = () -> AuthState.NONE;
  private @Nullable Opened opened;

  public SecretKeys(byte[] clusterKey, Path dataDir) {
    this.clusterKey = clusterKey.clone();
    this.files = new TlsDirectory(dataDir);
  }

  /** Must be called before the Raft log is replayed. */
  public void follow(Supplier<AuthState> replicated) {
    state = replicated;
  }

  @Override
  public int newest() {
    return ring().map(ring -> require(ring).size() / KEY_BYTES).orElse(0);
  }

  @Override
  public Optional<byte[]> of(int generation) {
    if (generation == 0) {
      return Optional.of(clusterKey.clone());
    }
    return ring()
        .map(this::open)
        .filter(keys -> generation <= keys.size() / KEY_BYTES)
        .map(
            keys ->
                keys.substring((generation - 1) * KEY_BYTES, generation * KEY_BYTES).toByteArray());
  }

  /** All keys created by rotations, concatenated. Excludes the original cluster key. */
  public ByteString rotated() {
    return ring().map(this::require).orElse(ByteString.EMPTY);
  }

  Optional<SecretKeyRing> ring() {
    return state.get().get(SecretKeyRing.KIND, "");
  }

  ByteString require(SecretKeyRing ring) {
    ByteString keys = open(ring);
    if (keys.isEmpty()) {
      throw new ServiceException(
          ErrorCode.SECRET_KEY_UNAVAILABLE,
          "this server has not received the key that encrypts secrets; try again, or use another server");
    }
    return keys;
  }

  /** Decrypts the ring's keys. Empty if they have not been encrypted for this server. */
  synchronized ByteString open(SecretKeyRing ring) {
    if (opened == null || !opened.ring().equals(ring)) {
      try {
        KeyPair own = files.keys();
        String envelope = ring.envelopes().get(Pem.base64(own.getPublic()));
        opened =
            new Opened(
                ring,
                envelope == null
                    ? ByteString.EMPTY
                    : ByteString.copyFrom(Envelopes.open(envelope, own.getPrivate())));
      } catch (IOException | GeneralSecurityException e) {
        LOG.error("event=secret-keys-unreadable reason=\"{}\"", e.getMessage());
        return ByteString.EMPTY;
      }
    }
    return opened.keys();
  }

  /** Encrypts the keys of a backup for the restored server, which has a new private key. */
  public static void restore(ByteString rotated, State state, Path dataDir) throws IOException {
    Optional<SecretKeyRing> before = state.auth().get(SecretKeyRing.KIND, "");
    if (before.isEmpty()) {
      return;
    }
    try {
      String own = Pem.base64(new TlsDirectory(dataDir).keys().getPublic());
      var after = ring(rotated, List.of(own));
      var _ =
          state.apply(
              state.index(),
              state.timeMs(),
              new ChangeSettings(List.of(before.get()), List.of(after)));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create the server's private key", e);
    }
  }

  static SecretKeyRing ring(ByteString keys, List<String> publicKeys) {
    SortedMap<String, String> envelopes = new TreeMap<>();
    publicKeys.forEach(each -> envelopes.put(each, Envelopes.seal(keys.toByteArray(), each)));
    return new SecretKeyRing(keys.size() / KEY_BYTES, envelopes);
  }
}
