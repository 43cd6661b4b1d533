package dev.signalbox.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.auth.RateLimit.Budget;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.SettingCodec;
import dev.signalbox.core.state.Entry;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RateLimitTest {
  private static final long SECOND_NS = 1_000_000_000;

  private static Rate rate(String text) {
    return Rate.parse(text).orElseThrow();
  }

  private static RateLimit limit(String caller, Budget budget, String rate) {
    return new RateLimit(caller, new TreeMap<>(Map.of(budget, rate(rate))));
  }

  @Test
  void aBucketAllowsItsCountAtOnceAndThenOneCallPerInterval() {
    // A monotonic clock may be negative.
    long now = -5 * SECOND_NS;
    TokenBucket bucket = TokenBucket.full(rate("6/m"), now).take(5, now);
    assertThat(bucket.waitNs(now)).isZero();
    bucket = bucket.take(1, now);
    assertThat(bucket.waitNs(now)).isEqualTo(10 * SECOND_NS);
    assertThat(bucket.waitNs(now + 10 * SECOND_NS)).isZero();
    assertThat(bucket.isFull(now + 59 * SECOND_NS)).isFalse();
    assertThat(bucket.isFull(now + 60 * SECOND_NS)).isTrue();
  }

  @Test
  void idleTimeDoesNotRaiseTheBurst() {
    long later = 3_600 * SECOND_NS;
    assertThat(TokenBucket.full(rate("2/s"), 0).take(2, later).waitNs(later))
        .isEqualTo(SECOND_NS / 2);
  }

  @Test
  void aLargeBatchLeavesADebtThatNeverOverflows() {
    assertThat(TokenBucket.full(rate("10/s"), 0).take(109, 0).waitNs(0)).isEqualTo(10 * SECOND_NS);
    TokenBucket bucket = TokenBucket.full(rate("1/h"), 0);
    for (int i = 0; i < 100; i++) {
      bucket = bucket.take(Integer.MAX_VALUE, 0);
      assertThat(bucket.waitNs(0)).isPositive();
    }
  }

  @Test
  void onlyWellFormedRatesParse() {
    assertThat(List.of("1/s", "600/m", "99999999/h", "unlimited"))
        .allSatisfy(text -> assertThat(rate(text).text()).isEqualTo(text));
    assertThat(List.of("", "0/s", "-1/s", "1.5/s", "10", "10/d", "100000000/s", "1/s "))
        .allSatisfy(text -> assertThat(Rate.parse(text)).isEmpty());
  }

  @Test
  void anOverrideReplacesOnlyTheBudgetsThatItSets() {
    assertThat(RateLimit.effective(AuthState.NONE, "ci", Budget.READS)).isEqualTo(Rate.UNLIMITED);
    RateLimit all = limit("*", Budget.READS, "5/s").with(limit("*", Budget.CHANGES, "1/s"));
    AuthState state =
        AuthState.NONE.changed(List.of(), List.of(all, limit("ci", Budget.READS, "unlimited")));
    assertThat(RateLimit.effective(state, "ci", Budget.READS)).isEqualTo(Rate.UNLIMITED);
    assertThat(RateLimit.effective(state, "ci", Budget.CHANGES)).isEqualTo(rate("1/s"));
    assertThat(RateLimit.effective(state, "other", Budget.READS)).isEqualTo(rate("5/s"));
  }

  @Test
  void theStoredFormIsFixed() {
    List<Setting> records =
        List.of(
            limit("ci", Budget.CHANGES, "7/h").with(limit("ci", Budget.READS, "unlimited")),
            new AuditSettings(123));
    ByteWriter out = new ByteWriter(64);
    SettingCodec.write(records, out);
    assertThat(HexFormat.of().formatHex(out.toByteArray()))
        .isEqualTo("021102636902000000010702077b");
    assertThat(Entry.SETTINGS.read(new ByteReader(out.toByteArray()))).isEqualTo(records);
  }
}
