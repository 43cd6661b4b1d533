package dev.signalbox.worker.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.process.SupervisorFixture;
import dev.signalbox.worker.engine.process.Supervisors;
import dev.signalbox.worker.engine.tck.ProgramContract;
import dev.signalbox.worker.engine.tck.Recorder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Docker engine with Podman's Docker-compatible service. */
@Tag("slow")
@Tag("docker")
final class PodmanEngineTest extends ProgramContract {
  private static final AtomicReference<PodmanService> PODMAN = new AtomicReference<>();
  private static final AtomicReference<Supervisors> SUPERVISORS = new AtomicReference<>();

  private final DockerEngine.Owner owner = new DockerEngine.Owner("t" + System.nanoTime(), "w1");
  private Container container = Container.of(DockerDaemon.IMAGE);
  private DockerHost host = podman().host();

  @BeforeAll
  static void begin() throws Exception {
    PODMAN.set(PodmanService.start());
    SUPERVISORS.set(
        Supervisors.of(podman().root().resolve("worker"), SupervisorFixture.supervisorCommand())
            .begin());
  }

  @AfterAll
  static void end() {
    Supervisors supervisors = SUPERVISORS.get();
    if (supervisors != null) {
      supervisors.close();
      SupervisorFixture.clean(podman().root());
    }
    if (PODMAN.get() != null) {
      podman().close();
    }
  }

  private static PodmanService podman() {
    return Objects.requireNonNull(PODMAN.get());
  }

  @Override
  protected Engine open(AttemptListener listener) {
    var config = new DockerEngine.Config(host, directory, owner, 4 << 20, SqlContainers.NONE);
    return new DockerEngine(config, Objects.requireNonNull(SUPERVISORS.get()), listener);
  }

  @Override
  protected AttemptOrder order(AttemptKey key, Action action) {
    AttemptOrder order = super.order(key, action);
    return order.withTask(order.task().withContainer(container));
  }

  @Override
  protected Action writes(String out, String err, int exitCode) {
    return new Action.Script("printf '%s'; printf '%s' >&2; exit %d".formatted(out, err, exitCode));
  }

  @Override
  protected Action hangs() {
    return new Action.Script("echo alive\nexec sleep 1000");
  }

  @Override
  protected boolean isGone(AttemptKey key) {
    return podman().run("ps", "-aq", "--filter", "name=" + owner.container(key)).isEmpty();
  }

  private Outcome run(int number, Action action) {
    current().start(order(key(number), action));
    return recorder.awaitEnd(key(number));
  }

  @Test
  void scriptFileRunsAndProducesTaskOutputs() {
    Outcome outcome = run(1, new Action.Script("#!/bin/sh\necho a=1 > $SIGNALBOX_VALUES"));
    assertThat(outcome.message()).isEmpty();
    assertThat(outcome.values().encoded()).isEqualTo(Map.of("a", "1"));
  }

  /** Podman ends the output before it records the exit. Under load, the gap is noticeable. */
  @Test
  void aContainerThatSeemsToRunAfterItsOutputHasEndedIsNoOutage() throws Exception {
    Path socket = podman().root().resolve("lagging");
    try (var proxy = new LaggingDaemon(socket, podman().root().resolve("s"))) {
      host = DockerHost.parse("unix://" + socket);
      reopen();
      assertThat(current().recover(Set.of())).isEmpty();
      Outcome outcome = run(1, new Action.Script("echo once"));
      assertThat(proxy.hasLagged()).isTrue();
      assertThat(outcome.message()).isEmpty();
      assertThat(Recorder.text(output(key(1)), StreamKind.STDOUT)).isEqualTo("once\n");
    }
  }

  @Test
  void outputIsExactWhenItIsReadLiveAndWhenItIsReadAgain() throws Exception {
    String expected =
        IntStream.rangeClosed(1, 50_000).mapToObj(n -> n + "\n").collect(Collectors.joining())
            + "x".repeat(20_000);
    run(1, new Action.Script("seq 50000; head -c 20000 /dev/zero | tr '\\0' x"));
    assertThat(Recorder.text(output(key(1)), StreamKind.STDOUT)).isEqualTo(expected);
    reopen();
    Files.delete(output(key(1)));
    current().recover(Set.of(key(1)));
    recorder.awaitEnd(key(1));
    assertThat(Recorder.text(output(key(1)), StreamKind.STDOUT)).isEqualTo(expected);
  }

  @Test
  void startFailuresReportTheirCause() {
    assertThat(run(1, new Action.Command(List.of("no-such-program"))).message())
        .startsWith("SB-CONTAINER-422");
    container = Container.of("127.0.0.1:1/absent");
    assertThat(run(2, hangs()).message()).startsWith("SB-CONTAINER-404");
  }
}
