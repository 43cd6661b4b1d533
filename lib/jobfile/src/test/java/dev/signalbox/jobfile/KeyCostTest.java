package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.setting.ChangeSettings;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Like core's StateCostTest, for keys and quotas: one key's cost does not grow with the others. */
@Tag("slow")
class KeyCostTest {
  private static final int MEASURED = 50;

  private static long allocatedBytes() {
    return ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getCurrentThreadAllocatedBytes();
  }

  /** Starts a loop that writes one key of {@code sales} with each item. */
  private static JobDriver loopOver(int keys, String consumer) {
    JobDriver driver = new JobDriver();
    driver.restores = false;
    driver.register(
        "{name: import, tasks: {find: {script: x}, t: {needs: find, for-each: '${tasks.find.all}', script: x, produces: sales, dataset-key: '${each}'}}}");
    driver.register(consumer);
    new DatasetDriver(driver).run("import", 1);
    driver.output("find", "all", IntStream.range(0, keys).boxed().toList().toString());
    return driver;
  }

  private static long bytesOfItems(int keys) {
    JobDriver driver = loopOver(keys, "{name: total, on: {all: sales}, script: x}");
    List<String> items = driver.running().subList(0, MEASURED);
    long start = allocatedBytes();
    items.forEach(driver::succeed);
    return allocatedBytes() - start;
  }

  private static long bytesOfRunsAtAQuota(int keys) {
    JobDriver driver = loopOver(keys, "{name: each, on: {all: sales}, key: customer, script: x}");
    var quota = new Quota(0, 1, 0, List.of(), List.of());
    driver.apply(
        new ChangeSettings(
            List.of(), List.of(NamespacePolicy.unrestricted("default").with(quota, ""))));
    while (!driver.run().state().terminal()) {
      driver.running().forEach(driver::succeed);
    }
    var data = new DatasetDriver(driver);
    long start = allocatedBytes();
    for (int i = 0; i < MEASURED; i++) {
      driver.succeed(data.oldest());
      assertThat(driver.run().state()).isEqualTo(RunState.SUCCEEDED);
    }
    return allocatedBytes() - start;
  }

  private static long bytesOf(Runnable work) {
    long start = allocatedBytes();
    work.run();
    return allocatedBytes() - start;
  }

  /** One key has data for 2 February. The others left a month before. */
  private static ManyKeys withDeparted(int keys) {
    return new ManyKeys(FeatureLevel.CURRENT).add(0, keys, -30).add(keys, 1, 2);
  }

  /** The bytes of the most expensive entry that the change causes. */
  private static long bytesOfLargestEntry(ManyKeys keys, Runnable change) {
    long most = bytesOf(change);
    while (keys.isDue()) {
      most = Math.max(most, bytesOf(() -> keys.driver.pass(0)));
    }
    return most;
  }

  private static void assertConstant(IntToLongFunction bytes) {
    // The first round also loads the classes.
    long first = bytes.applyAsLong(100);
    long few = Math.min(first, bytes.applyAsLong(100));
    assertThat(bytes.applyAsLong(1_500)).isLessThan(3 * few);
  }

  @Test
  void aDailyUpdateWithoutAKeyCostsNothingForKeysThatHaveLeft() {
    assertConstant(
        count -> {
          ManyKeys keys = withDeparted(count);
          long bytes = bytesOf(() -> keys.data.update("rates", 2));
          assertThat(keys.data.live()).hasSize(1);
          return bytes;
        });
  }

  @Test
  void pausingAJobCostsNothingForItsIdleKeys() {
    assertConstant(
        count -> {
          ManyKeys keys = withDeparted(count);
          return bytesOf(() -> keys.driver.apply(new RegistryCommand.PauseJob("each", true)));
        });
  }

  @Test
  void aRenameCostsNothingForTheKeysOfOtherJobs() {
    assertConstant(
        count -> {
          ManyKeys keys = withDeparted(count);
          String job = "{name: fx, renamed-from: rates, script: x, produces: rates}";
          long bytes = bytesOf(() -> keys.driver.change(job, keys.deletion("rates")));
          assertThat(keys.driver.state.jobs().get("fx")).isPresent();
          return bytes;
        });
  }

  @ParameterizedTest
  @EnumSource
  void aChangeOfAllKeysIsSpreadOverEntries(ManyKeys.Change change) {
    IntToLongFunction bytes =
        count -> {
          ManyKeys keys = withDeparted(count);
          return bytesOfLargestEntry(keys, () -> change.applyTo(keys));
        };
    long few = bytes.applyAsLong(300);
    assertThat(bytes.applyAsLong(2_000)).isLessThan(2 * few);
  }

  @Test
  void anItemCostsTheSameAmongManyKeysAsAmongFew() {
    assertConstant(KeyCostTest::bytesOfItems);
  }

  @Test
  void aRunCostsTheSameHoweverManyKeysWaitForTheQuota() {
    assertConstant(KeyCostTest::bytesOfRunsAtAQuota);
  }
}
