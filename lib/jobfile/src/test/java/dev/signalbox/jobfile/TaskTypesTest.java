package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.expression.SecretReferences;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.SpecCodec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests task types from extensions, using {@link GreetTask} as the example. */
class TaskTypesTest {
  private static final String JOB =
      "tasks: {a: {greet: {who: '${secrets.s}', notes: {x.y: '', n: 007}}}}";
  private static final QueueCommand.RegisterWorker CAPABLE =
      new QueueCommand.RegisterWorker(
          new WorkerId("n1"), 1, List.of("gpu", Labels.ofTaskType("greet")));

  @Test
  void aDefinitionParsesToTheSameJob() {
    JobSpec job = JobDriver.parse(JOB);
    assertThat(job.tasks().getFirst().action())
        .isEqualTo(
            new Action.Extension(
                "greet", Map.of("who", "${secrets.s}", "notes.x.y", "", "notes.n", "007")));
    assertThat(JobDriver.parse(JobWriter.yaml(job, 0))).isEqualTo(job);
    assertThat(SecretReferences.names(job.tasks().getFirst())).containsExactly("s");
  }

  @Test
  void aTaskWaitsForAWorkerWithItsType() {
    JobDriver driver = new JobDriver();
    driver.submit("tasks: {a: {greet: {who: world}}}");
    assertThat(driver.running()).isEmpty();
    driver.apply(CAPABLE);
    assertThat(driver.running()).containsExactly("a");
  }

  @Test
  void level5StoresNeitherTheTaskNorTheTypesOfWorkers() {
    ByteWriter out = new ByteWriter(64);
    SpecCodec.write(JobDriver.parse(JOB), out);
    assertThat(out.newestFeature()).contains(Feature.TASK_TYPES);
    assertThat(CAPABLE.storableAt(FeatureLevel.L5).labels()).containsExactly("gpu");
  }

  @Test
  void aDefaultEngineDoesNotMoveTheTaskIntoAPod() {
    JobSpec job = JobDriver.parse(JOB);
    assertThat(new DefaultEngines("argo", Map.of()).applyTo(job, 0)).isEqualTo(job);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
      a: {greet: {}}                                | is missing the required key "who"
      a: {greet: {who: two words}}                  | must be one word
      a: {greet: {who: [x]}}                        | must be a string
      a: {greet: {who: x, note: {}}}                | "notes"
      ~a: {greet: {who: '${secrets.s | json}'}}~    | without a filter
      a: {greet: {who: x, notes: {n: '${secret.s}'}}} | only as ${secrets.NAME}
      a: {greet: {who: x, notes: {n: [1]}}}         | one text for "n"
      a: {greet: {who: x, notes: y}}                | must be a map
      a: {greet: {who: x, notes: {'${run.id}': y}}} | cannot contain a reference
      a: {greet: {who: '${each}'}}                  | has no "for-each"
      a: {greet: {who: x}, container: image}        | cannot be used with
      a: {greet: {who: x}, script: y}               | only one action
      a: {greet: {who: x}}, b: {needs: a, command: ['${tasks.a.size}']} | outputs are length
      """)
  void aMistakeIsReported(String tasks, String message) {
    var bad = (JobFile.Result.Bad) JobDriver.read("tasks: {" + tasks + "}");
    assertThat(bad.problems()).anyMatch(problem -> problem.message().contains(message));
  }
}
