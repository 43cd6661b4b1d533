package dev.signalbox.server.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.raft.search.TimeRange;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FilterMessagesTest {
  @Test
  void aFilterArrivesUnchanged() {
    RunFilter full =
        new RunFilter(
            new NameFilter(Set.of("a", "b"), "a/load", "oa"),
            Set.of(RunState.FAILED),
            Set.of(Cause.RETRY),
            "etl",
            7,
            "etl-user",
            new TimeRange(1, 2),
            new TimeRange(3, 4),
            true);
    RunFilter noNamespace = RunFilter.of(new NameFilter(Set.of(), "", ""), Set.of(), TimeRange.ALL);

    for (RunFilter filter : List.of(full, noNamespace, RunFilter.ALL)) {
      assertThat(FilterMessages.filter(FilterMessages.request(filter, RunTally.total())))
          .isEqualTo(filter);
    }
  }

  @Test
  void countsArriveInTheirBuckets() {
    RunTally sent = new RunTally(0, 10, 3);
    sent.add(0, RunState.CANCELLED, 4);
    sent.add(2, RunState.FAILED, 5);
    sent.addLate(6);
    RunTally received = new RunTally(0, 10, 3);

    FilterMessages.add(FilterMessages.response(sent), received);

    assertThat(received).usingRecursiveComparison().isEqualTo(sent);
  }
}
