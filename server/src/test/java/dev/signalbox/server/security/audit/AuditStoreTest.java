package dev.signalbox.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.members.v1.PullAuditResponse;
import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.ListAuditRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditStoreTest {
  @TempDir Path dir;

  private static AuditEntry.Builder entry(String origin, int sequence, long time) {
    return AuditEntry.newBuilder()
        .setId(AuditStore.id(origin, sequence))
        .setTime(AuditTimes.timestamp(time));
  }

  private static List<String> ids(AuditStore store, ListAuditRequest.Builder filter, int size)
      throws IOException {
    List<String> ids = new ArrayList<>();
    OptionalLong after = OptionalLong.empty();
    do {
      AuditQuery.Page page = store.list(new AuditQuery(filter.build(), after, size));
      page.entries().forEach(entry -> ids.add(entry.getId()));
      after = page.last();
    } while (after.isPresent());
    return ids;
  }

  private static ListAuditRequest.Builder oldestFirst() {
    return ListAuditRequest.newBuilder().setOldestFirst(true);
  }

  @Test
  void pagesLoseAndRepeatNothingAmongEqualTimes() throws IOException {
    try (AuditStore store = new AuditStore(dir.resolve("a?b/audit.db"))) {
      List<AuditEntry> entries =
          IntStream.rangeClosed(1, 20).mapToObj(i -> entry("n1-a", i, i / 3).build()).toList();
      store.add(entries);
      List<String> all = entries.stream().map(AuditEntry::getId).toList();
      assertThat(ids(store, oldestFirst(), 2)).isEqualTo(all);
      assertThat(ids(store, ListAuditRequest.newBuilder(), 2)).isEqualTo(all.reversed());
    }
  }

  @Test
  void filtersCombine() throws IOException {
    try (AuditStore store = new AuditStore(dir.resolve("audit.db"))) {
      store.add(
          List.of(
              entry("a", 1, 10).setCaller("ci").setNamespace("etl").setOperation("Run").build(),
              entry("a", 2, 20).setCaller("ci").setNamespace("sales").setOutcome("denied").build(),
              entry("a", 3, 30)
                  .setNamespace("etl")
                  .setOperation("Run")
                  .setOutcome("denied")
                  .build()));
      assertThat(ids(store, oldestFirst().setCaller("ci"), 1)).containsExactly("a-1", "a-2");
      assertThat(ids(store, oldestFirst().setNamespace("etl"), 1)).containsExactly("a-1", "a-3");
      assertThat(ids(store, oldestFirst().setOperation("Run").setNamespace("sales"), 1)).isEmpty();
      assertThat(ids(store, oldestFirst().setDenied(true).setNamespace("etl"), 1))
          .containsExactly("a-3");
      assertThat(ids(store, oldestFirst().setCaller("ci").setOperation("Run"), 1))
          .containsExactly("a-1");
      var range =
          oldestFirst().setSince(AuditTimes.timestamp(20)).setUntil(AuditTimes.timestamp(30));
      assertThat(ids(store, range, 1)).containsExactly("a-2");
    }
  }

  @Test
  void copyIsChunkedAndRepeatable() throws IOException {
    try (AuditStore from = new AuditStore(dir.resolve("from.db"));
        AuditStore to = new AuditStore(dir.resolve("to.db"))) {
      for (String origin : List.of("n1-a", "n2-b")) {
        from.add(
            IntStream.rangeClosed(1, 200)
                .mapToObj(i -> entry(origin, i, i).setResource("x".repeat(8_000)).build())
                .toList());
      }
      to.add(List.of(entry("n3-c", 1, 0).build()));
      int pieces = 0;
      for (boolean more = true; more; pieces++) {
        PullAuditResponse piece = from.after(to.positions());
        to.add(piece.getEntriesList());
        to.add(piece.getEntriesList());
        more = piece.getMore();
      }
      assertThat(pieces).isEqualTo(4);
      assertThat(ids(to, oldestFirst(), 100)).hasSize(401).doesNotHaveDuplicates();
      assertThat(from.after(to.positions()).getEntriesList()).isEmpty();
    }
  }

  @Test
  void aSizeLimitDeletesTheOldestEntriesAndStopsTheFileFromGrowing() throws IOException {
    Path file = dir.resolve("audit.db");
    int bytesMax = 256 * 1024;
    for (int round = 0; round < 10; round++) {
      int last = (round + 1) * 500;
      try (AuditStore store = new AuditStore(file)) {
        store.add(
            IntStream.rangeClosed(last - 499, last)
                .mapToObj(i -> entry("a", i, i).setResource("x".repeat(200)).build())
                .toList());
        boolean more = true;
        while (more) {
          more = store.trim(bytesMax);
        }
        List<String> kept = ids(store, oldestFirst(), 1_000);
        assertThat(kept)
            .hasSizeGreaterThan(400)
            .isEqualTo(
                IntStream.rangeClosed(last - kept.size() + 1, last)
                    .mapToObj(i -> "a-" + i)
                    .toList());
      }
    }
    assertThat(file.toFile().length()).isLessThan(2L * bytesMax);
  }

  @Test
  void expiredEntriesAreNotCopiedBackAfterARestart() throws IOException {
    List<AuditEntry> entries =
        IntStream.rangeClosed(1, 2_502).mapToObj(i -> entry("a", i, i).build()).toList();
    try (AuditStore store = new AuditStore(dir.resolve("audit.db"))) {
      store.add(entries);
      assertThat(List.of(store.expire(2_501), store.expire(2_501))).containsExactly(true, false);
    }
    try (AuditStore store = new AuditStore(dir.resolve("audit.db"))) {
      store.add(entries);
      assertThat(ids(store, oldestFirst(), 100)).containsExactly("a-2501", "a-2502");
    }
  }
}
