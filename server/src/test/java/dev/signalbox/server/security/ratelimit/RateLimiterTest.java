package dev.signalbox.server.security.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.members.v1.MemberAuditGrpc;
import dev.signalbox.api.v1.RateLimitsGrpc;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.SsoGrpc;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Rate;
import dev.signalbox.core.auth.RateLimit;
import dev.signalbox.core.auth.RateLimit.Budget;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ClientAddresses;
import dev.signalbox.server.rpc.FakeCalls;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.security.auth.NodeSecurity;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RateLimiterTest {
  private final FakeCalls calls = new FakeCalls();
  private AuthState state = AuthState.NONE.changed(List.of(), List.of(new Authority("", "", true)));
  private long nowNs;

  @BeforeEach
  void attach() {
    var limiter = new RateLimiter(() -> state, new ClientAddresses(_ -> false), () -> nowNs);
    calls.dispatcher.limit(limiter);
    calls.dispatcher.observe(limiter);
  }

  private void limit(Budget budget, String rate) {
    var limit = new RateLimit("*", new TreeMap<>(Map.of(budget, Rate.parse(rate).orElseThrow())));
    state = state.changed(List.of(), List.of(limit));
  }

  private void as(String name, String id, ApiToken.Use use) {
    var holder = new ApiToken.Holder(use, name, Grants.ALL, List.of());
    state = state.changed(List.of(), List.of(new ApiToken(id, "", holder, "", 0, 0, 0)));
    calls.caller = () -> new Caller(Caller.Kind.USER, name, id, Grants.ALL);
  }

  /** Returns "ok", or the error code and the retry delay in milliseconds. */
  private String outcome(MethodDescriptor<?, ?> method) {
    try {
      calls.admit(method);
      return "ok";
    } catch (ServiceException e) {
      return e.code() + " " + e.retryAfterMs();
    }
  }

  private String run() {
    return outcome(SignalboxGrpc.getRunMethod());
  }

  @Test
  void changesHaveTheirOwnBudgetWhichRefills() {
    limit(Budget.CHANGES, "2/s");
    assertThat(List.of(run(), run(), run())).containsExactly("ok", "ok", "SB-RATE-429 500");
    assertThat(outcome(SignalboxGrpc.getStatusMethod())).isEqualTo("ok");
    assertThat(outcome(SignalboxGrpc.getInputMethod())).isEqualTo("ok");
    nowNs += 500_000_000;
    assertThat(List.of(run(), run())).containsExactly("ok", "SB-RATE-429 500");
  }

  @Test
  void aBatchCostsItsItemsAndANewLimitForgivesTheDebt() {
    limit(Budget.CHANGES, "10/s");
    calls
        .admit(SignalboxGrpc.getRunManyMethod())
        .received(
            RunManyRequest.newBuilder()
                .addAllRequests(Collections.nCopies(39, RunRequest.getDefaultInstance()))
                .build());
    assertThat(run()).isEqualTo("SB-RATE-429 3000");
    limit(Budget.CHANGES, "11/s");
    assertThat(run()).isEqualTo("ok");
  }

  @Test
  void sessionsOfOneUserShareABudgetButTokensOfOneNameDoNot() {
    limit(Budget.CHANGES, "1/s");
    List<String> outcomes = new ArrayList<>();
    for (ApiToken.Use use : List.of(ApiToken.Use.API, ApiToken.Use.SESSION)) {
      for (String id : List.of("a", "b")) {
        as("ci", use + id, use);
        outcomes.add(run());
      }
    }
    assertThat(outcomes).containsExactly("ok", "ok", "ok", "SB-RATE-429 1000");
  }

  @Test
  void serversTheOwnerAndAnAdminsUndoAreNeverLimited() {
    limit(Budget.CHANGES, "1/h");
    assertThat(List.of(run(), run())).containsExactly("ok", "SB-RATE-429 3600000");
    assertThat(outcome(RateLimitsGrpc.getResetMethod())).isEqualTo("ok");
    calls.caller =
        () -> new Caller(Caller.Kind.USER, "owner:n1", NodeSecurity.OWNER_ID, Grants.ALL);
    assertThat(List.of(run(), run())).containsOnly("ok");
    limit(Budget.READS, "1/h");
    calls.caller = () -> Caller.SERVER;
    assertThat(
            List.of(
                outcome(MemberAuditGrpc.getPullMethod()), outcome(MemberAuditGrpc.getPullMethod())))
        .containsOnly("ok");
  }

  @Test
  void failedAuthenticationIsLimitedPerAddressButValidTokensPass() {
    limit(Budget.AUTH_FAILURES, "1/m");
    var valid = calls.caller;
    calls.caller =
        () -> {
          throw AuthErrors.unauthenticated("expired");
        };
    assertThat(List.of(run(), run())).containsExactly("SB-AUTH-401 0", "SB-LOGIN-429 60000");
    calls.peer = "192.0.2.2";
    assertThat(run()).isEqualTo("SB-AUTH-401 0");
    calls.caller = valid;
    assertThat(run()).isEqualTo("ok");
  }

  @Test
  void loginsAreLimitedPerIpv6Network() {
    limit(Budget.LOGINS, "1/m");
    List<String> outcomes = new ArrayList<>();
    for (String peer : List.of("2001:db8::1", "2001:db8::2", "2001:db8:0:1::1")) {
      calls.peer = peer;
      outcomes.add(outcome(SsoGrpc.getStartDeviceLoginMethod()));
    }
    assertThat(outcomes).containsExactly("ok", "SB-RATE-429 60000", "ok");
  }

  @Test
  void theNumberOfBucketsIsBoundedAndFullOnesAreRemoved() {
    Buckets buckets = new Buckets(() -> nowNs);
    Rate rate = Rate.parse("1/m").orElseThrow();
    for (int i = 0; i < Buckets.BUCKETS_MAX + 100; i++) {
      buckets.tryTake(new Buckets.Key(Budget.LOGINS, "address " + i, rate));
    }
    assertThat(buckets.size()).isEqualTo(Buckets.BUCKETS_MAX + 1);
    nowNs += 60_000_000_000L;
    assertThat(buckets.tryTake(new Buckets.Key(Budget.LOGINS, "new", rate))).isZero();
    assertThat(buckets.size()).isOne();
  }
}
