package dev.signalbox.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.store.archive.MemoryBucket;
import dev.signalbox.server.store.archive.OwnDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArchiveRetriesTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final OwnDirectory directory = new OwnDirectory(bucket, "id");
  private long nowSeconds;
  private final ArchiveRetries retries =
      new ArchiveRetries(1_000, () -> TimeUnit.SECONDS.toNanos(nowSeconds));
  private final Set<String> rejected = new HashSet<>(Set.of("a", "b"));
  private final List<String> tried = new ArrayList<>();

  @BeforeEach
  void create() throws IOException {
    directory.create();
  }

  private void round(String... names) throws IOException {
    for (String name : names) {
      retries.attempt(
          name,
          64_000,
          directory,
          () -> {
            tried.add(name);
            if (rejected.contains(name)) {
              throw new BucketException("refused", null);
            }
          });
    }
    retries.endRound();
  }

  @Test
  void rejectedObjectBacksOffWithoutBlockingOthers() throws IOException {
    for (; nowSeconds < 100; nowSeconds++) {
      round("a", "good");
      assertThat(retries.problem()).isEqualTo("a has failed: refused");
    }
    assertThat(tried).filteredOn("good"::equals).hasSize(100);
    assertThat(tried).filteredOn("a"::equals).hasSizeBetween(7, 9);
    rejected.clear();
    nowSeconds += 64;
    round("a");
    assertThat(retries.problem()).isEmpty();
  }

  @Test
  void failureIsClearedWhenItsFileIsGone() throws IOException {
    round("a", "b");
    assertThat(retries.problem()).isEqualTo("a has failed: refused (and 1 more)");
    round("b");
    assertThat(retries.problem()).isEqualTo("b has failed: refused");
  }

  @Test
  void anOutageEndsTheRoundAndDelaysNoObject() throws IOException {
    bucket.down = true;
    assertThatThrownBy(() -> round("a", "b")).hasMessage("down");
    bucket.down = false;
    round("a");
    assertThat(tried).containsExactly("a", "a");
  }

  @Test
  void postponedDeletionIsReportedSeparatelyFromFailures() throws IOException {
    retries.attempt(
        "deletion",
        1_000,
        directory,
        () -> {
          throw new References.UnprovenException("n2 is not responding");
        });
    retries.endRound();
    assertThat(retries.postponement()).isEqualTo("deletion is postponed: n2 is not responding");
    assertThat(retries.problem()).isEmpty();
  }
}
