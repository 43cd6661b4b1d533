package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.AlertEvent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockedAlertsTest {
  private JobDriver driver = new JobDriver();
  private DatasetDriver data = new DatasetDriver(driver);

  private void job(String name, String keys) {
    driver.register("{version: 2, name: " + name + ", script: x, " + keys + "}");
  }

  private List<String> alerts() {
    return data.alerts(AlertEvent.BLOCKED);
  }

  private void startInTheMiddleOfADay() {
    data.subscribe();
    job("load", "schedule: '0 * * * *', produces: a");
    job("daily", "on: {all: a}, window: 1d");
    data.drainUntil("02T02");
  }

  private void failThreeDays() {
    data.subscribe();
    job("load", "produces: a");
    job("c", "on: {all: [a, b]}");
    for (int day = 1; day <= 3; day++) {
      data.run("load", day);
      driver.exit("load", 1);
    }
    data.update("b", 1);
  }

  @Test
  void aWaitForTheTimeBeforeTheFirstDataNamesDiscard() {
    startInTheMiddleOfADay();
    assertThat(alerts()).singleElement(STRING).contains("repair a --from", "dataset discard daily");
    assertThat(data.reasons("daily")).filteredOn(text -> text.contains("discard")).hasSize(1);

    driver.apply(new ChangeDatasets(new DatasetRequest.Discard("daily")));
    assertThat(data.drainUntil("03T01")).anyMatch(run -> run.startsWith("daily 2026-03-02"));
  }

  @Test
  void soDoesAWaitForAnotherSystem() {
    data.subscribe();
    job("daily", "on: {all: a}, window: 1d");
    data.update("a", "2026-02-28T23:00Z", "2026-03-01T00:00Z");
    data.passUntil("02T12");
    assertThat(alerts()).singleElement(STRING).contains("dataset discard daily");
  }

  @Test
  void aWaitBehindAFailureAdvisesARepairAndCountsTheOtherFailures() {
    failThreeDays();
    assertThat(alerts())
        .singleElement(STRING)
        .contains("r1 of load", "2 other failed runs", "signalbox repair load");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void level6KeepsItsTexts(boolean fails) {
    driver = new JobDriver(FeatureLevel.L6);
    data = new DatasetDriver(driver);
    if (fails) {
      failThreeDays();
    } else {
      startInTheMiddleOfADay();
    }
    assertThat(String.join("\n", alerts())).isNotEmpty().doesNotContain("discard", "repair load");
  }
}
