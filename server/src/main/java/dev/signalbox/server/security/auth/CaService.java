package dev.signalbox.server.security.auth;

import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CaStatus;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.ReplaceCaRequest;
import dev.signalbox.api.v1.RetireCaRequest;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.server.cluster.ClusterAdmin;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.wire.ClusterTrust;
import dev.signalbox.wire.doctor.Checks;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;

/** The API calls that renew, replace and retire the CA. */
record CaService(AuthStore store, ClusterAdmin admin, NodeSecurity node) {
  private interface Change {
    CertificateAuthority apply(CertificateAuthority present)
        throws GeneralSecurityException, IOException;
  }

  void register(OperationTable table) {
    table.blocking(AuthGrpc.getGetCaStatusMethod(), (_, _) -> status(node.open(store.authority())));
    table.blocking(AuthGrpc.getRenewCaMethod(), (_, request) -> renew(request.getCaCertificate()));
    table.blocking(AuthGrpc.getReplaceCaMethod(), (_, request) -> replace(request));
    table.blocking(
        AuthGrpc.getRetireCaMethod(),
        (caller, request) -> change(ca -> retire(ca, caller, request)));
  }

  CaStatus renew(String certificates) throws IOException, GeneralSecurityException {
    Instant now = Instant.now();
    return change(
        ca -> {
          String text = certificates.isEmpty() ? Pem.text(ca.extended(now)) : certificates;
          if (Pem.certificates(text).stream()
              .map(ClusterTrust::clusterOf)
              .noneMatch(ca.id()::equals)) {
            throw AuthErrors.conflict(
                "the certificate has another key than the cluster's CA; use: signalbox auth ca replace");
          }
          return ca.changeTo(
              CertificateAuthority.supplied(text, Pem.text(ca.own().key()), now), now);
        });
  }

  private CaStatus replace(ReplaceCaRequest request) throws IOException, GeneralSecurityException {
    if (request.getGenerate()
        != (request.getCaCertificate().isEmpty() && request.getCaKey().isEmpty())) {
      throw AuthErrors.invalid("give either ca_certificate with ca_key, or generate");
    }
    Instant now = Instant.now();
    return change(
        ca ->
            ca.changeTo(
                request.getGenerate()
                    ? CertificateAuthority.generate(now)
                    : CertificateAuthority.supplied(
                        request.getCaCertificate(), request.getCaKey(), now),
                now));
  }

  private CertificateAuthority retire(
      CertificateAuthority ca, Caller caller, RetireCaRequest request) {
    requireUnexpired(ca);
    CaStatus status = status(ca);
    List<String> tokens = status.getPendingTokensList().stream().map(TokenInfo::getId).toList();
    if (tokens.contains(caller.tokenId())) {
      throw AuthErrors.conflict(
          "you would lock yourself out, because your token is from a former CA; create a new one and log in with it");
    }
    List<ClusterInfo.Member> voters =
        admin.describe().getMembersList().stream().filter(ClusterInfo.Member::getVotes).toList();
    List<String> behind =
        voters.stream()
            .map(ClusterInfo.Member::getId)
            .filter(status.getPendingNodesList()::contains)
            .toList();
    if (2 * behind.size() >= voters.size()) {
      throw AuthErrors.conflict(
          "the cluster would have no quorum, because these servers do not have the new CA yet: "
              + Checks.some(behind));
    }
    int nodes =
        status.getPendingNodesCount()
            - (request.getWithoutDeparted() ? status.getDepartedWorkersCount() : 0);
    if (!request.getForce() && tokens.size() + nodes + status.getPendingBootstrapsCount() > 0) {
      boolean onlyDeparted =
          tokens.size() + status.getPendingBootstrapsCount() == 0
              && status.getPendingNodesCount() == status.getDepartedWorkersCount();
      throw AuthErrors.conflict(
          "a former CA is still in use (tokens: %d, nodes: %d, bootstrap directories: %d); see signalbox auth ca status, or add %s"
              .formatted(
                  tokens.size(),
                  nodes,
                  status.getPendingBootstrapsCount(),
                  onlyDeparted
                      ? "--without-departed, because these nodes are all departed workers"
                      : "--force"));
    }
    // Retiring the CA is not enough: a holder could put the new CA's id into the token's text.
    tokens.forEach(new Tokens(store)::revoke);
    return ca.retired();
  }

  private CaStatus change(Change change) throws IOException, GeneralSecurityException {
    var _ = store.authority();
    Authority stored =
        store
            .update(Authority.KIND, "", found -> found.map(before -> changed(before, change)))
            .orElseThrow();
    node.follow(store.now());
    return status(node.open(stored));
  }

  private Authority changed(Authority before, Change change) {
    try {
      Authority after = node.seal(change.apply(node.open(before)));
      return before.enforced() ? after.enforce() : after;
    } catch (GeneralSecurityException | IOException e) {
      throw AuthErrors.invalid("cannot use this CA: " + e.getMessage());
    }
  }

  private CaStatus status(CertificateAuthority ca) {
    CaStatus.Builder status =
        CaStatus.newBuilder()
            .setId(ca.id())
            .setSubject(ca.certificate().getSubjectX500Principal().getName())
            .setExpireTime(
                RunMessages.time(ca.own().firstToExpire().getNotAfter().toInstant().toEpochMilli()))
            .addAllFormerIds(ca.trustedIds().stream().skip(1).toList());
    if (!ca.links().isEmpty()) {
      new CaHolders(store)
          .addPending(
              status,
              admin.describe().getMembersList().stream().map(ClusterInfo.Member::getId).toList());
    }
    return status.build();
  }

  static void requireUnexpired(CertificateAuthority ca) {
    if (ca.isExpired(Instant.now())) {
      throw AuthErrors.conflict(
          "the cluster's CA expired at %s; run: signalbox auth ca renew"
              .formatted(ca.certificate().getNotAfter().toInstant()));
    }
  }
}
