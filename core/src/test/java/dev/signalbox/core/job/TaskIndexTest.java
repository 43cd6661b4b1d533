package dev.signalbox.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TaskIndexTest {
  /** A server that has restored a snapshot has a new index, and must decide as the others do. */
  @Test
  void aDerivedIndexEqualsANewOne() {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      List<JobSpec> versions =
          new ArrayList<>(List.of(JobSpec.of("job", task(0, 2, random), task(1, 2, random))));
      for (int step = 0; step < 12; step++) {
        JobSpec job = versions.get(Math.max(0, step - random.nextInt(2)));
        assertThat(job.indexOf("t1")).isOne();
        List<TaskSpec> tasks = new ArrayList<>(job.tasks());
        tasks.add(task(tasks.size(), tasks.size(), random));
        int replaced = random.nextInt(tasks.size());
        tasks.set(replaced, task(replaced, tasks.size() + seed % 2, random));
        versions.add(job.withTasks(tasks));
      }
      for (JobSpec job : versions) {
        assertThat(answers(job.tasks()))
            .as("seed %d", seed)
            .isEqualTo(answers(TaskGraph.of(new ArrayList<>(job.tasks()))));
      }
    }
  }

  private static TaskSpec task(int number, int names, Random random) {
    Supplier<List<String>> some =
        () -> random.ints(random.nextInt(3), 0, names).mapToObj(i -> "t" + i).toList();
    return TaskSpec.of("t" + number, new Action.Script("x"))
        .withNeeds(some.get().toArray(String[]::new))
        .with(TaskOption.READS, some.get())
        .with(TaskOption.TEARS_DOWN, number == 0 ? some.get() : List.of())
        .withFiles(FileSpec.NONE.withArtifacts(number == 1 ? some.get() : List.of()));
  }

  private static List<Object> answers(TaskGraph graph) {
    List<Object> all =
        new ArrayList<>(List.of(graph.bytes(), graph.hasArtifacts(), graph.hasTeardowns()));
    for (int i = 0; i < graph.size(); i++) {
      all.add(List.of(graph.place("t" + i), graph.dependents(i), graph.readers(i)));
    }
    return all;
  }
}
