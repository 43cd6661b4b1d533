package dev.signalbox.server.security.auth;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.EnrollResponse;
import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.JoinResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.IssuedBy;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.cluster.MemberKey;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Gate;
import dev.signalbox.server.rpc.OperationTable;
import io.grpc.StatusException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Admits new servers and workers, and issues the workers' certificates. */
public final class JoinCalls {
  private final Cluster cluster;
  private final AuthStore store;
  private final NodeSecurity node;
  private final byte[] clusterKey;
  private final Consumer<NodeIdentity> admitted;

  /** {@code admitted} shares the keys for secrets with each new server, before it replicates. */
  public JoinCalls(
      Cluster cluster,
      AuthStore store,
      NodeSecurity node,
      byte[] clusterKey,
      Consumer<NodeIdentity> admitted) {
    this.admitted = admitted;
    this.cluster = cluster;
    this.store = store;
    this.node = node;
    this.clusterKey = clusterKey.clone();
  }

  public void register(OperationTable table) {
    table.blocking(MembersGrpc.getJoinMethod(), this::join);
    table.blocking(WorkersGrpc.getEnrollMethod(), this::enroll);
    table.blocking(WorkersGrpc.getRenewCertificateMethod(), (caller, request) -> renew(caller));
  }

  private JoinResponse join(Caller caller, JoinRequest request)
      throws StatusException, GeneralSecurityException {
    require(caller, Caller.Kind.NEW_SERVER, "server");
    cluster.upgrades().requireSupported(request.getBuild());
    JoinResponse.Builder response =
        JoinResponse.newBuilder()
            .setKey(ByteString.copyFrom(clusterKey))
            .setFirstFeatureLevel(cluster.replica().levels().first().number());
    if (caller.kind() == Caller.Kind.NEW_SERVER) {
      if (store.now().get(NodeIdentity.KIND, node.self().id()).isEmpty()) {
        // The founding server must register its own key before another server joins.
        throw Gate.starting();
      }
      admitted.accept(admit(new NodeName(request.getId(), true), request.getPublicKey()));
      CertificateAuthority ca = ca();
      response.setCaCertificate(ca.text()).setCaKey(Pem.text(ca.own().key()));
    }
    return response.build();
  }

  private EnrollResponse enroll(Caller caller, EnrollRequest request)
      throws StatusException, GeneralSecurityException {
    require(caller, Caller.Kind.NEW_WORKER, "worker");
    cluster.upgrades().requireSupported(request.getBuild());
    if (caller.equals(Caller.ANONYMOUS) && request.getPublicKey().isEmpty()) {
      return EnrollResponse.newBuilder().setKey(MemberKey.ofWorkers(clusterKey).proof()).build();
    }
    return certificate(admit(new NodeName(request.getId(), false), request.getPublicKey()));
  }

  private EnrollResponse renew(Caller caller) throws GeneralSecurityException {
    return certificate(
        store
            .now()
            .get(NodeIdentity.KIND, caller.name())
            .orElseThrow(() -> AuthErrors.forbidden("the worker has no certificate to renew")));
  }

  private static void require(Caller caller, Caller.Kind kind, String what) {
    if (caller.kind() != kind && !caller.equals(Caller.ANONYMOUS)) {
      throw AuthErrors.forbidden(
          "this is not a join token for a %s; create one with: signalbox auth join-token %s"
              .formatted(what, what));
    }
  }

  /** Registers a server's or worker's id and key. Rejects an id that has a different key. */
  private NodeIdentity admit(NodeName name, String publicKey) {
    var _ = ca();
    if (!name.isValid()) {
      throw AuthErrors.invalid(
          Quoting.quote(name.id()) + " is not a valid id for this kind of node");
    }
    String key;
    try {
      key = Pem.base64(Pem.publicKey(publicKey));
    } catch (GeneralSecurityException e) {
      throw AuthErrors.invalid("the node's public key is not an ECDSA key");
    }
    var fresh = new NodeIdentity(name.id(), name.server(), key, System.currentTimeMillis(), false);
    NodeIdentity known =
        store
            .update(NodeIdentity.KIND, name.id(), before -> before.or(() -> Optional.of(fresh)))
            .orElseThrow();
    if (known.revoked()) {
      throw AuthErrors.unauthenticated(NodeCheck.revoked(name));
    }
    if (!known.publicKey().equals(key)) {
      throw AuthErrors.conflict(name + " has joined with another key; choose a new --data-dir");
    }
    return known;
  }

  private EnrollResponse certificate(NodeIdentity worker) throws GeneralSecurityException {
    CertificateAuthority ca = ca();
    var issued =
        ca.issue(
            new NodeName(worker.id(), false),
            Pem.publicKey(worker.publicKey()),
            List.of(),
            Instant.now(),
            node.lifetime());
    long untilMs = issued.getNotAfter().toInstant().toEpochMilli();
    store.update(
        NodeIdentity.KIND, worker.id(), found -> found.map(known -> known.certifiedUntil(untilMs)));
    new CaHolders(store).record(new IssuedBy(worker.id(), ca.id(), untilMs));
    return EnrollResponse.newBuilder()
        .setCertificate(Pem.text(issued))
        .setCaCertificate(Authority.withVersion(ca.version(), Pem.text(ca.nodeChain())))
        .build();
  }

  private CertificateAuthority ca() {
    CertificateAuthority ca = node.certified().orElseThrow(Gate::starting).ca();
    CaService.requireUnexpired(ca);
    return ca;
  }
}
