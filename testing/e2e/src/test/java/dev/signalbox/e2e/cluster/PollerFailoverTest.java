package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A polling job emits numbered events during leader kills. Each must start exactly one run. */
@Timeout(1_800)
class PollerFailoverTest {
  /** Event ids differ between polls, so only the stored {@code state.last} prevents duplicates. */
  private static final String JOBS =
      """
      name: poll
      schedule: {every: 1s}
      priority: 10
      state: {last: 0}
      sends: found
      env: {LAST: "${state.last}"}
      script: |
        n=$LAST
        while [ "$n" -lt $((LAST + 100)) ] && [ "$n" -lt ITEMS ]; do
          n=$((n + 1))
          echo "signalbox_event={\\"event\\": \\"found\\", \\"id\\": \\"$SIGNALBOX_RUN-$n\\", \\"fields\\": {\\"item\\": $n}}"
        done >>"$SIGNALBOX_VALUES"
        echo "last=$n" >>"$SIGNALBOX_VALUES"
      ---
      name: consume
      on: found
      retries: {count: 10, delay: 100ms}
      script: echo "$SIGNALBOX_PARAM_item $SIGNALBOX_RUN" >>WITNESS
      """;

  @TempDir Path temp;

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void eachItemStartsOneRun() throws Exception {
    deliver(900, 2);
  }

  @Test
  @Tag("long")
  void eachOfTenThousandItemsStartsOneRun() throws Exception {
    deliver(10_000, 8);
  }

  private void deliver(int items, int kills) throws Exception {
    Path witness = Files.createFile(temp.resolve("witness"));
    Files.writeString(
        temp.resolve("jobs.yaml"),
        JOBS.replace("ITEMS", Integer.toString(items)).replace("WITNESS", witness.toString()));
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      var cli = new ClusterClient(servers.addresses(0), temp);
      cli.succeeds("job", "apply", "jobs.yaml");
      for (int kill = 1; kill <= kills; kill++) {
        int seen = kill * items / (kills + 2);
        Await.until(
            seen + " items have run",
            Duration.ofMinutes(5),
            () -> runsByItem(witness).size() >= seen);
        TestServer leader = servers.leader();
        leader.kill();
        leader.restart();
      }
      Await.until(
          "all items have run", Duration.ofMinutes(10), () -> runsByItem(witness).size() == items);
      Await.until(
          "no run of an item is live",
          () ->
              !cli.succeeds("list", "--name", "consume", "--state", "queued,running")
                  .contains("consume"));
      assertThat(
              runsByItem(witness).entrySet().stream().filter(item -> item.getValue().size() != 1))
          .isEmpty();
    }
  }

  /**
   * Maps each item to the ids of the runs that processed it. Uses sets, because a task that is
   * retried after its server was killed writes the same run id again.
   */
  private static Map<String, Set<String>> runsByItem(Path witness) throws IOException {
    return Files.readAllLines(witness).stream()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 2)
        .collect(
            Collectors.groupingBy(
                words -> words[0], Collectors.mapping(words -> words[1], Collectors.toSet())));
  }
}
