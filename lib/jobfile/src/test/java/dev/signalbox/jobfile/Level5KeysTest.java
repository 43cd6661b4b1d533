package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.state.Entry;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Level5KeysTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "tasks: {a: {job: other, separate: true}}",
        "tasks: {a: {wait-for: {dataset: d, at: '2026-01-01T00:00:00Z'}}}",
        "{script: x, reads-vars: v}",
        "{script: x, resources: {cpus: 0.5}}",
        "{script: x, container: i, runs-on: kubernetes, pod-template: t}",
        "{script: x, sets-vars: v}",
        "{script: x, artifacts: f, artifacts-always: true}",
        "{script: x, schedule: {cron: '@daily', dst: airflow}}",
        "{script: x, schedule: {every: 1d, start: 2026-02-01, backfill-start: 2026-01-01}}"
      })
  void level5KeysAreStoredAndRejectedAtLevel4(String text) {
    var file = (JobFile.Result.Good) JobDriver.read(text);
    var job = new JobDefinition(file.spec(), 0, file.schedule(), text, "");
    var apply = new RegistryCommand.ChangeJobs(List.of(new JobChange("job", 0, job)), "test");

    assertThat(Entry.decodeCommand(Entry.encode(apply))).isEqualTo(apply);
    assertThat(Entry.rejectionAt(FeatureLevel.L4, apply)).isPresent();
  }
}
