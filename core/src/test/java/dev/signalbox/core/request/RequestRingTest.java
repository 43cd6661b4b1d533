package dev.signalbox.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.RunId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RequestRingTest {
  /** A weak hash, to force collisions. */
  private static long hash(int id) {
    return id % 7;
  }

  @Test
  void lookupsMatchAMap() {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(Long.getLong("signalbox.seed", 0) + seed);
      RequestRing ring = new RequestRing(100);
      Map<Integer, Requests.Entry> map = new LinkedHashMap<>();
      for (long nowMs = 0; nowMs < 1_000; nowMs++) {
        int id = random.nextInt(150);
        Requests.Entry entry =
            new Requests.Entry(hash(id), id, new RunId(nowMs + 1), random.nextLong(), nowMs);
        if (random.nextInt(seed + 1) < 20) {
          ring.add(entry);
          map.put(id, entry);
        }
        long now = nowMs;
        map.values().removeIf(old -> old.timeMs() + 100 <= now);
        if (random.nextInt(5) == 0) {
          ring.forgetOld(nowMs, _ -> {});
        }
        for (int any = 0; any < 150; any += 1 + random.nextInt(40)) {
          assertThat(ring.find(hash(any), any, nowMs).orElse(null))
              .as("seed %d, id %d", seed, any)
              .isEqualTo(map.get(any));
        }
      }
      ring.forgetOld(2_000, _ -> {});
      assertThat(ring.size()).isZero();
    }
  }

  @Test
  void aCopyKeepsItsEntriesWhileTheRingWrapsAndGrows() {
    RequestRing ring = new RequestRing(100);
    Map<RequestRing, List<Requests.Entry>> copies = new LinkedHashMap<>();
    for (int id = 0; id < 2_000; id++) {
      long nowMs = Math.min(id, 1_000);
      ring.forgetOld(nowMs, _ -> {});
      ring.add(new Requests.Entry(id * 31L, id, new RunId(id + 1L), id, nowMs, "team" + id));
      if (id % 37 == 0) {
        copies.put(ring.copy(), entries(ring));
      }
    }

    copies.forEach((copy, expected) -> assertThat(entries(copy)).isEqualTo(expected));
    assertThat(entries(ring))
        .map(Requests.Entry::low)
        .isEqualTo(LongStream.range(901, 2_000).boxed().toList());
  }

  private static List<Requests.Entry> entries(RequestRing ring) {
    return IntStream.range(0, ring.size()).mapToObj(ring::get).toList();
  }
}
