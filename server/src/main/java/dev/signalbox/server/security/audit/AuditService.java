package dev.signalbox.server.security.audit;

import dev.signalbox.api.members.v1.MemberAuditGrpc;
import dev.signalbox.api.v1.AuditGrpc;
import dev.signalbox.api.v1.AuditReads;
import dev.signalbox.api.v1.AuditRetention;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.api.v1.ListAuditResponse;
import dev.signalbox.core.auth.AuditSettings;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.common.ListQueries;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

record AuditService(AuditLog log, AuthStore settings) {
  private static final int PAGE_DEFAULT = 100;
  private static final Duration RETENTION_MIN = Duration.ofDays(1);
  private static final Duration RETENTION_MAX = Duration.ofDays(36_500);

  /**
   * A page token: a time in microseconds, and the id of the server process that has already fetched
   * the other servers' entries for this listing.
   */
  private static final Pattern PAGE_TOKEN = Pattern.compile("([0-9]{1,18})\\.(.+)");

  private interface Read<T> {
    T get() throws IOException;
  }

  void register(OperationTable table) {
    table.blocking(AuditGrpc.getListMethod(), this::list);
    table.blocking(AuditGrpc.getGetRetentionMethod(), (caller, request) -> retention());
    table.blocking(AuditGrpc.getSetRetentionMethod(), (caller, request) -> setRetention(request));
    table.blocking(AuditGrpc.getGetReadsMethod(), (caller, request) -> reads());
    table.blocking(AuditGrpc.getSetReadsMethod(), (caller, request) -> setReads(request));
    table.blocking(
        MemberAuditGrpc.getPullMethod(), (caller, request) -> read(() -> log.pull(request)));
  }

  private ListAuditResponse list(Caller caller, ListAuditRequest request) {
    var _ = ListQueries.namespace(request.getNamespace());
    if (request.getNamespace().isEmpty() && !caller.grants().allowsEverywhere(Role.ADMIN)) {
      throw AuthErrors.forbidden(
          "only a cluster admin can read the whole audit log; name a namespace in which you are an admin");
    }
    caller.require(Role.ADMIN, request.getNamespace());
    int size = ListQueries.pageSize(request.getPageSize(), PAGE_DEFAULT);
    Matcher token = PAGE_TOKEN.matcher(request.getPageToken());
    boolean continued = token.matches();
    if (!continued && !request.getPageToken().isEmpty()) {
      throw ApiErrors.badRequest("page_token is not the next_page_token of an audit listing");
    }
    var _ = settings.authority();
    var response = ListAuditResponse.newBuilder();
    if (!continued || !token.group(2).equals(log.origin())) {
      response.addAllIncompleteServers(log.catchUp());
    }
    AuditQuery query =
        new AuditQuery(
            request.toBuilder().setOperation(Recorder.operation(request.getOperation())).build(),
            continued ? OptionalLong.of(Long.parseLong(token.group(1))) : OptionalLong.empty(),
            size);
    AuditQuery.Page page = read(() -> log.list(query));
    page.last().ifPresent(last -> response.setNextPageToken(last + "." + log.origin()));
    return response.addAllEntries(page.entries()).build();
  }

  private static <T> T read(Read<T> read) {
    try {
      return read.get();
    } catch (IOException e) {
      throw new ServiceException(
          ErrorCode.AUDIT_LOG_FAILED,
          "this server's audit log is unavailable: " + e.getMessage() + "; use another server");
    }
  }

  private AuditRetention retention() {
    var response = AuditRetention.newBuilder();
    response
        .getRetentionBuilder()
        .setSeconds(AuditSettings.of(settings.now()).retentionMs() / 1_000);
    return response.build();
  }

  private AuditRetention setRetention(AuditRetention request) {
    long seconds = request.getRetention().getSeconds();
    if (seconds < RETENTION_MIN.toSeconds() || seconds > RETENTION_MAX.toSeconds()) {
      throw AuthErrors.invalid("the retention of the audit log must be from 1d to 36500d");
    }
    change(now -> new AuditSettings(seconds * 1_000, now.reads()));
    return retention();
  }

  private AuditReads reads() {
    return AuditReads.newBuilder().setRecorded(AuditSettings.of(settings.now()).reads()).build();
  }

  private AuditReads setReads(AuditReads request) {
    if (!request.hasRecorded()) {
      throw AuthErrors.invalid("set recorded to true or false");
    }
    change(now -> new AuditSettings(now.retentionMs(), request.getRecorded()));
    return reads();
  }

  private void change(UnaryOperator<AuditSettings> change) {
    var _ = settings.authority();
    settings.update(
        AuditSettings.KIND,
        "",
        now -> Optional.of(change.apply(now.orElse(AuditSettings.DEFAULT))));
  }
}
