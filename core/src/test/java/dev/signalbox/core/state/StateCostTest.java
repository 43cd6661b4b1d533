package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The cost of one run must not grow with the number of live runs. Counts allocated bytes, which do
 * not depend on the load of the machine; the benchmark state_scaling compares times.
 */
@Tag("slow")
class StateCostTest {
  private static final int MEASURED = 8_000;
  private static final int ROUNDS = 2;
  private static final double RATIO_MAX = 4;

  static long allocatedBytes() {
    return ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getCurrentThreadAllocatedBytes();
  }

  /**
   * The bytes allocated per run, from submission to end, with {@code waiting} other runs queued.
   */
  private static double bytesPerRun(int waiting) {
    Story story = Story.withSlots(4);
    story.accept(new QueueCommand.ConfigureQueue(JobSpec.QUEUE_DEFAULT, 4));
    var low = Submission.of(JobSpec.of("job", Story.task("a")));
    for (int i = 0; i < waiting; i++) {
      story.submit(low.withPriority(-1));
    }
    double best = Double.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long start = allocatedBytes();
      for (int i = 0; i < MEASURED / ROUNDS; i++) {
        RunId id = story.submit(low);
        story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
        story.started(id, 0);
        story.ended(id, 0, AttemptState.SUCCEEDED);
        story.ended.clear();
      }
      best = Math.min(best, (allocatedBytes() - start) / (double) (MEASURED / ROUNDS));
    }
    return best;
  }

  /** The bytes allocated per task, in a run whose last task depends on all the others. */
  private static double bytesPerTask(int tasks) {
    List<TaskSpec> specs = new ArrayList<>();
    for (int i = 0; i < tasks; i++) {
      specs.add(Story.task("t" + i));
    }
    String[] all = specs.stream().map(TaskSpec::name).toArray(String[]::new);
    specs.add(Story.task("last").withNeeds(all));
    Submission submission = Submission.of(JobSpec.of("wide", specs.toArray(TaskSpec[]::new)));
    double best = Double.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      Story story = Story.withSlots(1);
      RunId id = story.submit(submission);
      story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
      long start = allocatedBytes();
      for (int i = 0; i < tasks; i++) {
        story.started(id, i);
        story.ended(id, i, AttemptState.SUCCEEDED);
        story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
      }
      best = Math.min(best, (allocatedBytes() - start) / (double) tasks);
      assertThat(story.run(id).task(tasks).state()).isEqualTo(TaskState.RUNNING);
    }
    return best;
  }

  /** The bytes allocated per loop, in a run whose loops are all ready at once. */
  private static double bytesPerForEach(int tasks) {
    TaskSpec[] specs = new TaskSpec[tasks];
    for (int i = 0; i < tasks; i++) {
      specs[i] = Story.task("t" + i).withFanOut(FanOut.over("params.shops", 0));
    }
    Submission submission =
        Submission.of(JobSpec.of("wide", specs)).withParams(Map.of("shops", "north"));
    double best = Double.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      Story story = Story.withSlots(1);
      long start = allocatedBytes();
      RunId id = story.submit(submission);
      best = Math.min(best, (allocatedBytes() - start) / (double) tasks);
      assertThat(story.run(id).tasks()).hasSize(2 * tasks);
    }
    return best;
  }

  @Test
  void loopsThatAreReadyTogetherExpandTogether() {
    double few = bytesPerForEach(200);
    double many = bytesPerForEach(5_000);
    assertThat(many / few)
        .as("%.0f bytes against %.0f bytes a task", many, few)
        .isLessThan(RATIO_MAX);
  }

  @Test
  void aTaskCostsTheSameInALargeRunAsInASmallOne() {
    double few = bytesPerTask(100);
    double many = bytesPerTask(9_999);
    assertThat(many / few)
        .as("%.0f bytes against %.0f bytes a task", many, few)
        .isLessThan(RATIO_MAX);
  }

  @Test
  void aRunCostsTheSameAmongManyAsAmongFew() {
    double few = bytesPerRun(1_000);
    double many = bytesPerRun(100_000);
    assertThat(many / few)
        .as("%.0f bytes against %.0f bytes a run", many, few)
        .isLessThan(RATIO_MAX);
  }
}
