package dev.signalbox.server.security.ratelimit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.Grant;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Rate;
import dev.signalbox.core.auth.RateLimit;
import dev.signalbox.core.auth.RateLimit.Budget;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Spans;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.rpc.CallKind;
import dev.signalbox.server.rpc.CallObserver;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ClientAddresses;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.Throttle;
import dev.signalbox.server.security.auth.NodeSecurity;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies the cluster's rate limits to this server's calls. */
public final class RateLimiter implements Throttle, CallObserver {
  private static final int IPV6_NETWORK_BYTES = 8;

  private final Supplier<AuthState> state;
  private final ClientAddresses addresses;
  private final Buckets buckets;
  private final LongAdder limited = new LongAdder();

  public RateLimiter(Supplier<AuthState> state, ClientAddresses addresses, LongSupplier nanoTime) {
    this.state = state;
    this.addresses = addresses;
    this.buckets = new Buckets(nanoTime);
  }

  @Override
  public void admit(Dispatcher.Call call) {
    Optional<Buckets.Key> key =
        call.kind() == CallKind.PUBLIC ? ofAddress(call, Budget.LOGINS) : ofCaller(call);
    long waitNs = key.map(buckets::tryTake).orElse(0L);
    if (waitNs > 0) {
      String who =
          call.kind() == CallKind.PUBLIC ? "this address" : Quoting.quote(call.caller().name());
      Buckets.Key exhausted = key.orElseThrow();
      throw rejection(
          ErrorCode.RATE_LIMITED,
          "%s has reached its rate limit of %s for %s"
              .formatted(
                  who, exhausted.rate().text(), exhausted.budget().name().toLowerCase(Locale.ROOT)),
          waitNs);
    }
  }

  /** Charges for the remaining items of a batch. Admission has already charged for one. */
  @Override
  public void received(Dispatcher.Call call) {
    Optional<Buckets.Key> key = ofCaller(call);
    int items = key.isPresent() ? items(call.request()) : 0;
    if (items > 1) {
      buckets.charge(key.orElseThrow(), items - 1);
    }
  }

  /** The length of a request's longest list of messages. */
  private static int items(@Nullable Message request) {
    int items = 0;
    if (request != null) {
      for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
        if (field.isRepeated()
            && !field.isMapField()
            && field.getType() == FieldDescriptor.Type.MESSAGE
            && !field.getMessageType().equals(Grant.getDescriptor())) {
          items = Math.max(items, request.getRepeatedFieldCount(field));
        }
      }
    }
    return items;
  }

  /**
   * Rejects an unknown token without asking the leader, if the client's address has had too many
   * authentication failures. Tokens that this server knows skip this check, so they still work from
   * that address.
   */
  @Override
  public void beforeLookup(Dispatcher.Call call) {
    long waitNs = ofFailures(call).map(buckets::waitNs).orElse(0L);
    if (waitNs > 0) {
      throw tooManyFailures("the token is unknown to this server", waitNs);
    }
  }

  @Override
  public void authenticationFailed(Dispatcher.Call call, ServiceException cause) {
    long waitNs = ofFailures(call).map(buckets::tryTake).orElse(0L);
    if (waitNs > 0) {
      throw tooManyFailures(cause.text(), waitNs).withToken(cause.tokenId(), cause.tokenHolder());
    }
  }

  private ServiceException tooManyFailures(String cause, long waitNs) {
    return rejection(
        ErrorCode.TOO_MANY_FAILED_LOGINS,
        "too many calls from this address have failed authentication (this one: " + cause + ")",
        waitNs);
  }

  private ServiceException rejection(ErrorCode code, String problem, long waitNs) {
    limited.increment();
    long waitMs = Math.ceilDiv(waitNs, 1_000_000);
    return new ServiceException(code, problem + "; retry in " + Spans.text(waitMs))
        .withRetryAfter(waitMs);
  }

  private Optional<Buckets.Key> ofFailures(Dispatcher.Call call) {
    return call.operation().isForUsers() && call.arrival().connection().certificate().isEmpty()
        ? ofAddress(call, Budget.AUTH_FAILURES)
        : Optional.empty();
  }

  private Optional<Buckets.Key> ofAddress(Dispatcher.Call call, Budget budget) {
    AuthState now = state.get();
    Rate rate = RateLimit.effective(now, RateLimit.DEFAULT, budget);
    return now.authority().isEmpty() || rate.isUnlimited()
        ? Optional.empty()
        : Optional.of(new Buckets.Key(budget, network(call), rate));
  }

  /** Reduces an IPv6 address to its /64 prefix, because one host can use any address in it. */
  private String network(Dispatcher.Call call) {
    InetAddress address = addresses.of(call.arrival());
    return address instanceof Inet6Address
        ? HexFormat.of().formatHex(address.getAddress(), 0, IPV6_NETWORK_BYTES)
        : address.getHostAddress();
  }

  private Optional<Buckets.Key> ofCaller(Dispatcher.Call call) {
    AuthState now = state.get();
    if (now.count(RateLimit.KIND) == 0 || isExempt(call)) {
      return Optional.empty();
    }
    Caller caller = call.caller();
    // Upload chunks count as reads, so that a submission with files counts as one write.
    Budget budget = call.kind() == CallKind.CHANGE ? Budget.CHANGES : Budget.READS;
    Rate rate = RateLimit.effective(now, caller.name(), budget);
    return rate.isUnlimited()
        ? Optional.empty()
        : Optional.of(new Buckets.Key(budget, owner(call, now), rate));
  }

  /** API tokens are charged by id: names are not unique, and teams must not share a limit. */
  private String owner(Dispatcher.Call call, AuthState now) {
    Caller caller = call.caller();
    if (caller.kind() == Caller.Kind.ANONYMOUS) {
      return "address " + network(call);
    }
    return now.get(ApiToken.KIND, caller.tokenId())
        .filter(token -> token.holder().use() == ApiToken.Use.API)
        .map(token -> "token " + token.id())
        .orElseGet(() -> "user " + caller.name());
  }

  private static boolean isExempt(Dispatcher.Call call) {
    Caller caller = call.caller();
    if (!call.operation().isForUsers()
        || call.kind() == CallKind.WEBHOOK
        || (caller.kind() != Caller.Kind.USER && caller.kind() != Caller.Kind.ANONYMOUS)
        || caller.tokenId().equals(NodeSecurity.OWNER_ID)) {
      return true;
    }
    // Cluster admins must be able to undo a bad limit or stop abuse. The CLI calls GetServerInfo
    // before either.
    String name = call.operation().name();
    return (name.startsWith("signalbox.v1.RateLimits/")
            || name.equals("signalbox.v1.Signalbox/GetServerInfo")
            || name.equals("signalbox.v1.Auth/RevokeToken"))
        && caller.grants().allowsEverywhere(Role.ADMIN);
  }

  public void metrics(Scrape scrape) {
    scrape.counter(
        "signalbox_rate_limited_calls_total", "Calls that a rate limit rejected.", limited.sum());
  }
}
