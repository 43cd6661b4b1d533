package dev.signalbox.server.security.auth;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.IssuedBy;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.CertifiedKey;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Group.Member;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;

/** Keeps this server's identity and its connections to other servers in step with the state. */
public final class SecurityRounds {
  private final NodeCheck nodes;
  private final Group group;
  private final MemberChannels channels;

  /** The identity and revocations that the current outgoing connections were opened with. */
  private record Outbound(CertifiedKey identity, List<String> revoked) {}

  private Optional<Outbound> outbound = Optional.empty();

  public SecurityRounds(NodeCheck nodes, Group group, MemberChannels channels) {
    this.nodes = nodes;
    this.group = group;
    this.channels = channels;
  }

  /** Applies the replicated security settings. Blocks only on this server's disk. */
  public synchronized void follow() throws IOException {
    NodeSecurity node = nodes.node();
    AuthState state = nodes.store().now();
    node.follow(state);
    // Switch to TLS once all servers have registered, because each then has a certificate.
    Optional<Outbound> wanted =
        node.certified()
            .filter(
                _ ->
                    node.enforced()
                        || group
                            .members()
                            .all()
                            .allMatch(
                                member -> state.get(NodeIdentity.KIND, member.id()).isPresent()))
            .map(
                own ->
                    new Outbound(
                        own.identity(),
                        state
                            .all(NodeIdentity.KIND)
                            .filter(each -> each.server() && each.revoked())
                            .map(NodeIdentity::id)
                            .toList()));
    if (!wanted.equals(outbound)) {
      if (wanted.isEmpty()) {
        channels.use(Optional.empty());
      } else if (wanted.map(Outbound::revoked).equals(outbound.map(Outbound::revoked))) {
        channels.reconnect(ClientTls.of(wanted.get().identity(), this::check));
      } else {
        channels.use(Optional.of(ClientTls.of(wanted.get().identity(), this::check)));
      }
      outbound = wanted;
    }
  }

  private void check(NodeName server, PublicKey key) throws CertificateException {
    Optional<String> problem = nodes.problem(server, Pem.base64(key));
    if (problem.isPresent()) {
      throw new CertificateException(problem.get());
    }
  }

  /**
   * Records the CA of a cluster that this server has founded from a bootstrap directory, and then
   * this server's key. Waits for the leader.
   */
  public void completeBootstrap() throws IOException {
    NodeSecurity node = nodes.node();
    if (!node.enforced() || !alone()) {
      return;
    }
    if (nodes.store().now().authority().isEmpty()) {
      Authority sealed;
      try {
        sealed = node.seal(node.certified().orElseThrow().ca());
      } catch (GeneralSecurityException e) {
        throw new IOException(e);
      }
      var enforced = sealed.enforce();
      nodes.store().update(Authority.KIND, "", before -> before.or(() -> Optional.of(enforced)));
      var _ = register();
    }
  }

  private boolean alone() {
    return group.members().all().map(Member::id).toList().equals(List.of(nodes.node().self().id()));
  }

  /**
   * Registers this server's key while the cluster is being secured, or after a restore. May wait
   * for the leader.
   *
   * @return why this server must stop, if it must
   */
  public Optional<String> register() {
    NodeSecurity node = nodes.node();
    AuthState state = nodes.store().now();
    if (state.authority().isEmpty() || node.certified().isEmpty()) {
      return Optional.empty();
    }
    NodeName self = node.self();
    String key = Pem.base64(node.certified().get().identity().certificate().getPublicKey());
    Optional<NodeIdentity> known = state.get(NodeIdentity.KIND, self.id());
    if (known.filter(NodeIdentity::revoked).isPresent()) {
      return Optional.of(ErrorCode.UNAUTHENTICATED.message(NodeCheck.revoked(self)));
    }
    if (known.isEmpty() && group.leader().isPresent() && (alone() || !node.enforced())) {
      var own = new NodeIdentity(self.id(), true, key, System.currentTimeMillis(), false);
      nodes
          .store()
          .update(NodeIdentity.KIND, self.id(), before -> before.or(() -> Optional.of(own)));
    }
    CertificateAuthority ca = node.certified().orElseThrow().ca();
    if (!ca.links().isEmpty()
        && ca.version() == state.authority().get().version()
        && group.leader().isPresent()) {
      reportCa(ca.id());
    }
    return Optional.empty();
  }

  /** Tells the cluster that this server no longer needs a former CA. */
  private void reportCa(String ca) {
    var holders = new CaHolders(nodes.store());
    String self = nodes.node().self().id();
    String bootstrap = IssuedBy.bootstrapOf(self);
    if (!CaHolders.hasMoved(nodes.store().now(), bootstrap, ca)
        && nodes.node().bootstrap().map(files -> files.hasCa(ca)).orElse(true)) {
      holders.record(new IssuedBy(bootstrap, ca, Long.MAX_VALUE));
    }
    holders.record(new IssuedBy(self, ca, Long.MAX_VALUE));
  }
}
