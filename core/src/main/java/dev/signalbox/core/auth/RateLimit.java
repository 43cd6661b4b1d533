package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rates that an admin has set for one caller name, or for {@link #DEFAULT}. */
public record RateLimit(String caller, SortedMap<Budget, Rate> rates) implements AuthRecord {
  public static final Kind<RateLimit> KIND = new Kind<>(17, RateLimit.class, RateLimit::read);
  public static final String DEFAULT = "*";

  /** The kinds of call that are limited separately. Ordinals are persisted. */
  public enum Budget {
    READS,
    CHANGES,
    /** Counted per client address. */
    AUTH_FAILURES,
    /** Counted per client address. */
    LOGINS;

    private Rate builtIn() {
      return switch (this) {
        case READS, CHANGES -> Rate.UNLIMITED;
        case AUTH_FAILURES -> new Rate(3_000, Rate.Period.MINUTE);
        case LOGINS -> new Rate(600, Rate.Period.MINUTE);
      };
    }
  }

  public RateLimit {
    rates = Collections.unmodifiableSortedMap(new TreeMap<>(rates));
  }

  /** The caller's override, or else the cluster's default, or else the built-in rate. */
  public static Rate effective(AuthState state, String caller, Budget budget) {
    return configured(state, caller, budget)
        .or(() -> configured(state, DEFAULT, budget))
        .orElseGet(budget::builtIn);
  }

  private static Optional<Rate> configured(AuthState state, String caller, Budget budget) {
    return state.get(KIND, caller).map(limit -> limit.rates.get(budget));
  }

  /** Returns a copy in which the rates of {@code other} override these. */
  public RateLimit with(RateLimit other) {
    SortedMap<Budget, Rate> both = new TreeMap<>(rates);
    both.putAll(other.rates);
    return new RateLimit(caller, both);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return caller;
  }

  @Override
  public void write(ByteWriter out) {
    out.string(caller).varint(rates.size());
    rates.forEach(
        (budget, rate) ->
            out.u8(budget.ordinal()).varint(rate.count()).u8(rate.period().ordinal()));
  }

  private static RateLimit read(ByteReader in) {
    String caller = in.string();
    SortedMap<Budget, Rate> rates = new TreeMap<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      rates.put(
          in.oneOf(Budget.values()),
          new Rate(in.count(Integer.MAX_VALUE), in.oneOf(Rate.Period.values())));
    }
    return new RateLimit(caller, rates);
  }
}
