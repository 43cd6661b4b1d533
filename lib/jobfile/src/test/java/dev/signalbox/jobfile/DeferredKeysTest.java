package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.query.LimitNotes;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.RegistryCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes of more keys than one entry takes. Feature level 6 applies them in one. */
class DeferredKeysTest {
  private static final int COUNT = 300;
  private static final String LAST = ManyKeys.key(COUNT - 1);

  private static ManyKeys keys(FeatureLevel level) {
    ManyKeys keys = new ManyKeys(level).add(0, COUNT, 2);
    keys.data.subscribe();
    return keys;
  }

  /** The live runs, the alerts, and the windows of each key. */
  private static List<Object> facts(ManyKeys keys) {
    List<Object> facts = new ArrayList<>(keys.data.live().stream().sorted().toList());
    facts.addAll(keys.data.alerts(AlertEvent.BLOCKED));
    var parts = keys.datasets().parts();
    Stream.of(parts.shares("sales"), parts.shares("totals"), parts.runs("each"))
        .flatMap(each -> each)
        .forEach(
            each -> facts.add(List.of(each.key(), each.coverage(), each.log().all().toList())));
    keys.datasets().inboxes().forEach(each -> facts.add(each.id() + " " + each.size()));
    return facts;
  }

  @ParameterizedTest
  @EnumSource
  void theResultIsThatOfOneEntryAlsoAfterSnapshots(ManyKeys.Change change) {
    ManyKeys reference = keys(FeatureLevel.L6);
    change.applyTo(reference);
    reference.settle();
    ManyKeys keys = keys(FeatureLevel.CURRENT);
    change.applyTo(keys);
    assertThat(keys.datasets().deferred()).isNotEmpty();
    keys.driver.restores = true;
    keys.settle();
    assertThat(keys.datasets().deferred()).isEmpty();
    assertThat(facts(keys)).isEqualTo(facts(reference));
  }

  @Test
  void keysThatWaitedForTheUpdateRunOnce() {
    ManyKeys keys = new ManyKeys(FeatureLevel.CURRENT).add(0, COUNT, 1);
    keys.data.run("rates", 2);
    for (int number = 0; number < COUNT; number++) {
      keys.update("sales", ManyKeys.key(number), 2);
    }
    assertThat(keys.data.live()).hasSize(1);
    keys.driver.succeed("rates");
    keys.settle();
    assertThat(keys.data.live()).hasSize(COUNT).allMatch(run -> run.contains(" rates2 sales"));
    assertThat(keys.datasets().hasPending("each")).isFalse();
  }

  @Test
  void aConsumerWaitsForTheRunsThatTheUpdateWillStart() {
    ManyKeys keys = keys(FeatureLevel.CURRENT);
    keys.driver.register("{name: mail, on: {all: totals}, key: customer, script: x}");
    keys.data.update("rates", 2);
    keys.update("totals", LAST, 2);
    assertThat(new LimitNotes(keys.driver.state, 0).upstreamOf("totals", _ -> true))
        .singleElement()
        .asString()
        .startsWith("Job each has keys that a large update has yet to reach");
    assertThat(keys.data.live()).isEmpty();
    keys.settle();
    assertThat(keys.data.live()).hasSize(COUNT).allMatch(run -> run.startsWith("each"));
  }

  @Test
  void aLaterUpdateOfOneKeyIsNotOverwritten() {
    ManyKeys keys = keys(FeatureLevel.CURRENT);
    keys.driver.apply(new RegistryCommand.PauseJob("each", true));
    keys.data.update("sales", 2);
    keys.update("sales", LAST, 2);
    keys.settle();
    Parts share = keys.datasets().parts().share("sales", LAST, "import").orElseThrow();
    assertThat(share.at(ManyKeys.day(2)).orElseThrow().version()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void theWorkFollowsItsJob(Meanwhile meanwhile) {
    ManyKeys keys = keys(FeatureLevel.CURRENT);
    keys.data.update("rates", 2);
    switch (meanwhile) {
      case RENAMED ->
          keys.driver.change(
              ManyKeys.EACH.replace("name: each", "name: other, renamed-from: each"),
              keys.deletion("each"));
      case DELETED -> keys.delete("each");
      case WITHOUT_THE_TRIGGER -> keys.driver.register(ManyKeys.EACH.replace(", rates", ""));
      case DISCARDED -> keys.driver.apply(new ChangeDatasets(new DatasetRequest.Discard("each")));
    }
    keys.settle();
    assertThat(keys.data.live()).hasSize(meanwhile == Meanwhile.RENAMED ? COUNT : 0);
  }

  enum Meanwhile {
    RENAMED,
    DELETED,
    WITHOUT_THE_TRIGGER,
    DISCARDED
  }
}
