package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.retry.Repair;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepairTest {
  private final JobDriver jobs = new JobDriver();

  /** Creates a finished run from a spec such as {@code DATASET tick=2026-03-01 updates=1}. */
  private Run run(JobSpec job, String words, int exitCode) {
    String[] parts = words.split(" ", -1);
    Map<String, String> params = new TreeMap<>();
    Stream.of(parts)
        .skip(1)
        .map(each -> each.split("=", 2))
        .forEach(each -> params.put(each[0], each[1]));
    String updates = params.remove("updates");
    Submission run =
        new Submission(job, params, 0, 0, Cause.valueOf(parts[0]), "", Origin.ofVersion(1));
    jobs.submit(
        updates == null
            ? run
            : RunMetadata.startedByUpdates(
                run, new RunDetails.Updates("[" + updates + "]", 0, List.of("job"))));
    if (jobs.running().contains("take")) {
      jobs.succeed("take");
    }
    jobs.exit("job", exitCode);
    return jobs.run();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          x; DATASET tick=2026-03-01 updates=1; DATASET tick=2026-03-01 updates=2; true
          x; DATASET tick=2026-03-01 updates=1; DATASET tick=2026-03-02 updates=2; false
          x; DATASET updates=1; DATASET updates=2; true
          x, "${run.updates}"; DATASET updates=1; DATASET updates=2; false
          x; SCHEDULE tick=2026-03-01; BACKFILL tick=2026-03-01 p=b; true
          x; BACKFILL tick=2026-03-01 p=b; BACKFILL tick=2026-03-01; true
          x; MANUAL tick=2026-03-01 p=b; MANUAL tick=2026-03-01; false
          x; MANUAL tick=2026-03-01; SCHEDULE tick=2026-03-01; true
          x; SCHEDULE tick=2026-03-01T03:00:00Z window_end=2026-03-01; BACKFILL tick=2026-03-01T04:00:00Z window_end=2026-03-01; true
          x; BACKFILL tick=2026-03-01 p=b; BACKFILL tick=2026-03-01 p=c; false
          x; MANUAL window_date=2026-03-01; MANUAL window_date=2026-03-02; false
          x; SCHEDULE tick=2026-03-02 window_start=2026-03-01 window_end=2026-03-02; MANUAL window_date=2026-03-01; true
          x; SCHEDULE tick=2026-03-02 window_start=2026-03-01 window_end=2026-03-02; MANUAL window_start=2026-02-27 window_end=2026-03-06; true
          x; MANUAL; MANUAL p=a; true
          x; MANUAL p=a; MANUAL p=b; false
          signalbox-sync, /repo, main, jobs; SCHEDULE tick=2026-03-01; SCHEDULE tick=2026-03-02; true
          """)
  void aLaterRunRepairsTheSameWorkWhateverStartedIt(
      String command, String failed, String later, boolean repairs) {
    JobSpec job = JobDriver.parse("params: {p: a}\ncommand: [" + command + "]");
    Run first = run(job, failed, 1);
    Run second = run(job, later, 0);
    assertThat(jobs.repair(first).repairedBy()).isEqualTo(repairs ? second.id() : null);
    assertThat(jobs.repair(first).unresolved()).isEqualTo(!repairs);
    assertThat(Repair.causes(JobDriver.work(first))).contains(second.submission().cause());
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aNewVersionOfAFileRepairsUnlessTheFirstWasMoved(boolean moves, boolean repairs) {
    jobs.apply(
        new QueueCommand.RegisterWorker(
            new WorkerId("n1"), 1, List.of(Labels.ofTaskType("transfer"))));
    JobSpec plain = JobDriver.parse("tasks: {take: {script: x}, job: {needs: take, script: x}}");
    Action take = new Action.Extension("transfer", Map.of("move", Boolean.toString(moves)));
    JobSpec job =
        plain.withTasks(
            List.of(plain.tasks().getFirst().withAction(take), plain.tasks().getLast()));
    Run first = run(job, "MANUAL file_version=1", 1);
    run(job, "MANUAL file_version=2", 0);
    assertThat(jobs.repair(first).unresolved()).isEqualTo(!repairs);
  }
}
