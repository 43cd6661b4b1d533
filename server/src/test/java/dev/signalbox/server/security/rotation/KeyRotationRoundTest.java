package dev.signalbox.server.security.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.auth.SecretKeyRing;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.secret.NamespaceSecrets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery after a leader crashes right after committing a new key. */
class KeyRotationRoundTest {
  private static final byte[] CLUSTER_KEY = new byte[32];

  @TempDir Path temp;

  private final AuthStore store = new FakeReplica().authStore();

  private SecretKeys keysOf(String server) {
    SecretKeys keys = new SecretKeys(CLUSTER_KEY, temp.resolve(server));
    keys.follow(store::now);
    return keys;
  }

  private String publicKey(String server) throws Exception {
    return Pem.base64(new TlsDirectory(temp.resolve(server)).keys().getPublic());
  }

  private void commitKeyFor(String server) throws Exception {
    SecretKeyRing ring =
        SecretKeys.ring(ByteString.copyFromUtf8("k".repeat(32)), List.of(publicKey(server)));
    store.update(SecretKeyRing.KIND, "", _ -> Optional.of(ring));
  }

  private void set(Kind kind, String name, String text) {
    var _ = store.proposals().propose(new ValueCommand.ShareValue(kind, name, text, "etl-user"));
  }

  private String stored(Kind kind, String name) {
    return store.replica().values().get(kind, name).orElseThrow().text();
  }

  @Test
  void theNextLeaderReencryptsWhatItCanRead() throws Exception {
    set(Kind.SECRET, "db", new NamespaceSecrets(new SecretSeal(CLUSTER_KEY)).seal("db", "value"));
    set(Kind.SECRET, "damaged", "sealed:damaged:AAAA");
    set(Kind.VARIABLE, "plain", "some text");
    commitKeyFor("n1");

    new KeyRotation(keysOf("n1"), store, Group.ALONE, "n1").round();

    var task = new TaskSecrets("default", Map.of("db", stored(Kind.SECRET, "db")));
    assertThat(new NamespaceSecrets(new SecretSeal(keysOf("n1"))).open(task).values())
        .containsEntry("db", "value");
    assertThat(new NamespaceSecrets(new SecretSeal(keysOf("outsider"))).open(task).values())
        .isEmpty();
    assertThat(stored(Kind.SECRET, "damaged")).isEqualTo("sealed:damaged:AAAA");
    assertThat(stored(Kind.VARIABLE, "plain")).isEqualTo("some text");
  }

  @Test
  void aMemberThatWasMissedGetsTheKeyUnlessItIsRevoked() throws Exception {
    commitKeyFor("n2");
    var member = new NodeIdentity("n1", true, publicKey("n1"), 0, false);
    KeyRotation onOther = new KeyRotation(keysOf("n2"), store, Group.ALONE, "n2");

    store.update(NodeIdentity.KIND, "n1", _ -> Optional.of(member.revoke()));
    onOther.round();
    assertThatThrownBy(() -> new SecretSeal(keysOf("n1")).seal("a", "b"))
        .hasMessageStartingWith("SB-SECRET-503");

    store.update(NodeIdentity.KIND, "n1", _ -> Optional.of(member));
    onOther.round();
    assertThat(keysOf("n1").rotated().toStringUtf8()).isEqualTo("k".repeat(32));
  }
}
