package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceKeysTest {
  private static JobSpec read(String text) {
    return ((JobFile.Result.Good) JobDriver.read(text)).spec();
  }

  @Test
  void resourcesRoundTrip() {
    JobSpec job =
        read(
            "{script: x, retries: 1, resources: {cpus: .25, memory: 1500MB, memory-max: 8GiB, example.com/fpga: 2, gpu: 0}}");
    assertThat(job.tasks().getFirst().get(TaskOption.RESOURCES).amounts())
        .isEqualTo(Map.of("cpus", 250L, "memory", 1_500_000_000L, "example.com/fpga", 2L));
    assertThat(read(JobWriter.definition(job, 0, List.of())).tasks()).isEqualTo(job.tasks());
  }

  @Test
  void aQueuedRetryReservesNothingForTasksThatAreNotReady() {
    JobDriver jobs = new JobDriver();
    jobs.apply(
        new QueueCommand.RegisterWorker(
            new WorkerId("n1"),
            100,
            List.of(),
            new Capacity(Resources.parse(Map.of("cpus", "2")))));
    jobs.submit(
        """
        tasks:
          small: {script: x, resources: {cpus: 1}}
          large: {script: x, resources: {cpus: 2}, needs: small, priority: 2}
        """);
    jobs.exit("small", 1);
    Run failed = jobs.run();
    jobs.submit("{script: x, resources: {cpus: 1}}");
    jobs.retry(failed, failed.submission().spec(), RetryPlanner.Selection.UNFINISHED, Map.of());
    assertThat(jobs.running()).containsExactly("small");
  }

  @Test
  void defaultsReachOnlyTasksThatRunAProgram() {
    JobSpec job =
        read(
            "{defaults: {resources: {cpus: 2}}, tasks: {a: {sql: select 1}, b: {wait-for: {delay: 1s}}}}");
    assertThat(job.tasks())
        .map(task -> task.get(TaskOption.RESOURCES).toString())
        .containsExactly("cpus=2", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          resources: {cpu: 2} | write cpus
          resources: {cpus: 500x} | such as 0.5 or 2
          resources: {cpus: -1} | such as 0.5 or 2
          resources: {memory: 512} | a size from 6MiB
          resources: {memory: 4Gx} | such as 512MiB or 4GiB
          resources: {gpu: 0.5} | a whole number
          resources: {memory: {max: 1GiB}} | a size from 6MiB
          resources: {CPUS: 1} | lowercase
          resources: 4GiB | must be a map
          resources: {memory: 1GiB, memory-max: 2GiB} | add retries
          retries: 1, resources: {memory-max: 2GiB} | smaller resources.memory
          """)
  void aMistakeIsExplained(String keys, String advice) {
    assertThat(JobDriver.read("{script: x, " + keys + "}").toString()).contains(advice);
  }
}
