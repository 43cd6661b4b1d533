package dev.signalbox.server.security.ratelimit;

import dev.signalbox.api.v1.CallerLimits;
import dev.signalbox.api.v1.ListRateLimitsResponse;
import dev.signalbox.api.v1.RateLimitsGrpc;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.auth.Rate;
import dev.signalbox.core.auth.RateLimit;
import dev.signalbox.core.auth.RateLimit.Budget;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.security.auth.AuthStore;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

public record RateLimitService(AuthStore store) {
  private static final int OVERRIDES_MAX = 1_000;
  private static final Pattern CALLER = Pattern.compile("[^\\p{C}]{1,320}");

  public void register(OperationTable table) {
    table.blocking(RateLimitsGrpc.getListMethod(), (caller, request) -> list());
    table.blocking(RateLimitsGrpc.getSetMethod(), (caller, request) -> set(request));
    table.blocking(
        RateLimitsGrpc.getResetMethod(), (caller, request) -> reset(request.getCaller()));
  }

  private ListRateLimitsResponse list() {
    AuthState state = store.now();
    var response = ListRateLimitsResponse.newBuilder().addLimits(limits(state, RateLimit.DEFAULT));
    state
        .all(RateLimit.KIND)
        .filter(limit -> !limit.caller().equals(RateLimit.DEFAULT))
        .forEach(limit -> response.addLimits(limits(state, limit.caller())));
    return response.build();
  }

  private CallerLimits set(CallerLimits request) {
    String caller = checked(request.getCaller());
    SortedMap<Budget, Rate> rates = new TreeMap<>();
    parse("reads", request.getReads()).ifPresent(rate -> rates.put(Budget.READS, rate));
    parse("changes", request.getChanges()).ifPresent(rate -> rates.put(Budget.CHANGES, rate));
    parse("auth-failures", request.getAuthFailures())
        .ifPresent(rate -> rates.put(Budget.AUTH_FAILURES, rate));
    parse("logins", request.getLogins()).ifPresent(rate -> rates.put(Budget.LOGINS, rate));
    if (rates.isEmpty()) {
      throw AuthErrors.invalid("set at least one rate: reads, changes, auth-failures or logins");
    }
    if (!caller.equals(RateLimit.DEFAULT)
        && (rates.containsKey(Budget.AUTH_FAILURES) || rates.containsKey(Budget.LOGINS))) {
      throw AuthErrors.invalid(
          "auth-failures and logins are limits per address, so they cannot be set for one caller");
    }
    var _ = store.authority();
    if (!caller.equals(RateLimit.DEFAULT)
        && store.now().count(RateLimit.KIND) >= OVERRIDES_MAX
        && store.now().get(RateLimit.KIND, caller).isEmpty()) {
      throw AuthErrors.conflict(
          "the cluster has " + OVERRIDES_MAX + " rate limits, the maximum; reset some of them");
    }
    RateLimit given = new RateLimit(caller, rates);
    store.update(
        RateLimit.KIND,
        caller,
        old -> Optional.of(old.map(each -> each.with(given)).orElse(given)));
    return limits(store.now(), caller);
  }

  private CallerLimits reset(String name) {
    String caller = checked(name);
    if (!caller.equals(RateLimit.DEFAULT) && store.now().get(RateLimit.KIND, caller).isEmpty()) {
      throw AuthErrors.notFound(
          Quoting.quote(caller)
              + " has no rate limit of its own; see: signalbox auth rate-limit list");
    }
    store.update(RateLimit.KIND, caller, _ -> Optional.empty());
    return limits(store.now(), caller);
  }

  private static String checked(String caller) {
    if (!CALLER.matcher(caller).matches() || Credential.looksLike(caller)) {
      throw AuthErrors.invalid(
          "the caller must be a name as signalbox whoami shows it, or \"*\" for the default");
    }
    return caller;
  }

  private static Optional<Rate> parse(String field, String text) {
    Optional<Rate> rate = Rate.parse(text);
    if (rate.isEmpty() && !text.isEmpty()) {
      throw AuthErrors.invalid(field + " must be " + Rate.FORM + ", not " + Quoting.quote(text));
    }
    return rate;
  }

  /** Lists all effective rates for the default entry, but only overridden rates for a caller. */
  private static CallerLimits limits(AuthState state, String caller) {
    Function<Budget, String> text =
        budget ->
            caller.equals(RateLimit.DEFAULT)
                ? RateLimit.effective(state, caller, budget).text()
                : state
                    .get(RateLimit.KIND, caller)
                    .map(limit -> limit.rates().get(budget))
                    .map(Rate::text)
                    .orElse("");
    return CallerLimits.newBuilder()
        .setCaller(caller)
        .setReads(text.apply(Budget.READS))
        .setChanges(text.apply(Budget.CHANGES))
        .setAuthFailures(text.apply(Budget.AUTH_FAILURES))
        .setLogins(text.apply(Budget.LOGINS))
        .build();
  }
}
