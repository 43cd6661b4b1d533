package dev.signalbox.worker.engine.docker;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.process.SupervisorFixture;
import dev.signalbox.worker.engine.process.Supervisors;
import dev.signalbox.worker.engine.tck.Recorder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Measures the duration of a container attempt, alternating with a plain {@code docker run}. */
final class DockerBench {
  private static final int ROUNDS = 20;

  private DockerBench() {}

  public static void main(String[] args) {
    DockerDaemon daemon = DockerDaemon.shared();
    Path worker = daemon.root().resolve("worker");
    try (Supervisors supervisors =
        Supervisors.of(worker, SupervisorFixture.supervisorCommand()).begin()) {
      measure(daemon, supervisors, worker);
    }
    SupervisorFixture.clean(worker);
  }

  private static void measure(DockerDaemon daemon, Supervisors supervisors, Path worker) {
    Recorder recorder = new Recorder(() -> {});
    DockerEngine.Owner owner = new DockerEngine.Owner("bench", "w1");
    DockerHost host = DockerHost.parse(daemon.host());
    long[] plain = new long[ROUNDS];
    long[] ours = new long[ROUNDS];
    long[] scripts = new long[ROUNDS];
    try (DockerEngine engine =
        new DockerEngine(
            new DockerEngine.Config(host, worker, owner, 1 << 20, SqlContainers.NONE),
            supervisors,
            recorder)) {
      for (int i = 0; i < ROUNDS; i++) {
        long beganNs = System.nanoTime();
        daemon.docker("run", "--rm", DockerDaemon.IMAGE, "echo", "hi");
        plain[i] = System.nanoTime() - beganNs;
        ours[i] = run(engine, recorder, 2 * i + 1, new Action.Command(List.of("echo", "hi")));
        scripts[i] = run(engine, recorder, 2 * i + 2, new Action.Script("echo hi"));
      }
    }
    System.out.printf(
        "docker run %d ms, a command %d ms, a script %d ms (medians of %d)%n",
        medianMs(plain), medianMs(ours), medianMs(scripts), ROUNDS);
  }

  private static long run(DockerEngine engine, Recorder recorder, long run, Action action) {
    AttemptKey key = new AttemptKey(new RunId(run), "task", 1, 1);
    TaskSpec task = TaskSpec.of("task", action).withContainer(Container.of(DockerDaemon.IMAGE));
    Path output = Path.of(System.getProperty("java.io.tmpdir"), "docker-bench.frames");
    long beganNs = System.nanoTime();
    engine.start(new AttemptOrder(key, "job", task, Map.of(), output));
    recorder.awaitEnd(key);
    long tookNs = System.nanoTime() - beganNs;
    engine.forget(key);
    output.toFile().delete();
    return tookNs;
  }

  private static long medianMs(long[] times) {
    Arrays.sort(times);
    return times[times.length / 2] / 1_000_000;
  }
}
