package dev.signalbox.server.security.rotation;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.RotateSecretKeyResponse;
import dev.signalbox.core.access.Reencryption;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.auth.SecretKeyRing;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.secret.NamespaceSecrets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the key that encrypts secrets. One log entry switches all servers to the new key. The
 * stored secrets are re-encrypted afterwards, and any leader continues that work.
 */
public final class KeyRotation {
  private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);
  private static final int COMMANDS_IN_FLIGHT = 32;

  private final SecretKeys keys;
  private final NamespaceSecrets secrets;
  private final AuthStore store;
  private final Group group;
  private final String self;

  /**
   * The stored secrets and key ring at the last scan that found nothing to re-encrypt. Scans are
   * skipped until either changes. Used by one thread only.
   */
  private List<Object> finished = List.of();

  public KeyRotation(SecretKeys keys, AuthStore store, Group group, String self) {
    this.keys = keys;
    this.secrets = new NamespaceSecrets(new SecretSeal(keys));
    this.store = store;
    this.group = group;
    this.self = self;
  }

  public void register(OperationTable table) {
    table.blocking(AuthGrpc.getRotateSecretKeyMethod(), (_, _) -> rotate());
  }

  private RotateSecretKeyResponse rotate() {
    // Without authentication, anyone could register as a server and receive the key.
    if (!store.now().enforced()) {
      throw AuthErrors.conflict(
          "the key can be rotated only in a cluster that requires credentials; run: signalbox auth "
              + (store.now().authority().isEmpty() ? "init" : "enforce"));
    }
    byte[] fresh = new byte[SecretKeys.KEY_BYTES];
    new SecureRandom().nextBytes(fresh);
    SecretKeyRing ring =
        store
            .update(
                SecretKeyRing.KIND,
                "",
                before -> {
                  ByteString old = before.map(keys::require).orElse(ByteString.EMPTY);
                  List<String> servers = servers().map(NodeIdentity::publicKey).toList();
                  return Optional.of(
                      SecretKeys.ring(old.concat(ByteString.copyFrom(fresh)), servers));
                })
            .orElseThrow();
    LOG.info("event=secret-key-rotated generation={}", ring.generation());
    while (reencrypt(store.replica().values(), ring.generation())) {
      store.replica().barrier().await();
    }
    return RotateSecretKeyResponse.newBuilder()
        .setGeneration(ring.generation())
        .setSecrets(store.replica().values().all(SharedValue.Kind.SECRET).size())
        .addAllServers(servers().map(NodeIdentity::id).toList())
        .build();
  }

  /** The identities of all non-revoked servers in the cluster, running or not. */
  private Stream<NodeIdentity> servers() {
    AuthState state = store.now();
    return group
        .members()
        .all()
        .flatMap(member -> state.get(NodeIdentity.KIND, member.id()).stream())
        .filter(identity -> !identity.revoked());
  }

  /**
   * Stores the keys for secrets in the replicated state, encrypted with this server identity's
   * public key. Does nothing if they are already stored for it, or no key was ever rotated. Blocks.
   */
  public void share(NodeIdentity server) {
    String publicKey = server.publicKey();
    if (keys.ring().filter(ring -> !ring.envelopes().containsKey(publicKey)).isPresent()) {
      store.update(
          SecretKeyRing.KIND,
          "",
          before ->
              before.map(
                  ring ->
                      ring.with(
                          publicKey, Envelopes.seal(keys.require(ring).toByteArray(), publicKey))));
    }
  }

  /** Finishes key sharing and re-encryption after a crash or a concurrent change. Blocks. */
  public void round() {
    Optional<SecretKeyRing> ring = keys.ring();
    if (ring.isEmpty() || keys.open(ring.get()).isEmpty() || group.leader().isEmpty()) {
      return;
    }
    // Followers share the keys too, because the leader may lack them.
    servers().toList().forEach(this::share);
    SharedValues values = store.replica().values();
    List<Object> seen = List.of(values, ring.get());
    if (group.leader().filter(leader -> leader.id().equals(self)).isPresent()
        && !seen.equals(finished)
        && !reencrypt(values, ring.get().generation())) {
      finished = seen;
    }
  }

  /** Returns whether any secret used an old key. Skips those that change concurrently. */
  private boolean reencrypt(SharedValues values, int generation) {
    List<SharedValue> due =
        values.all().stream().filter(value -> Reencryption.isDue(value, generation)).toList();
    boolean changed = false;
    for (List<SharedValue> batch : Lists.partition(due, COMMANDS_IN_FLIGHT)) {
      List<CompletableFuture<Decision>> decisions = new ArrayList<>();
      for (SharedValue value : batch) {
        String text = Reencryption.text(value, secrets::reencrypt);
        if (!text.equals(value.text())) {
          var command =
              new ValueCommand.ReencryptValue(
                  value.kind(), value.name(), Reencryption.version(value), text);
          decisions.add(store.proposals().propose(command).toCompletableFuture());
        }
      }
      for (CompletableFuture<Decision> decision : decisions) {
        changed = true;
        if (decision.join() instanceof Decision.Rejected rejected) {
          throw ApiErrors.rejected(rejected);
        }
      }
    }
    return changed;
  }
}
