package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.CliScript;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code signalbox diff} compares the whole definitions of two runs. No worker has the
 * jobs' label, so the runs stay queued and need no container engine.
 */
@Tag("slow")
class DiffTest {
  @TempDir Path temp;

  @Test
  void imagesRulesConditionsAndLoopsAreCompared() throws Exception {
    Files.writeString(
        temp.resolve("1.yaml"), job("python:3.12", "all-succeeded", "tasks.a.n > 1", "days"));
    Files.writeString(
        temp.resolve("2.yaml"), job("python:3.13", "all-done", "tasks.a.n > 2", "shops"));
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      String script =
          """
          set -e; cd "$0"; export SIGNALBOX_SERVER=%s; sb=%s
          $sb submit 1.yaml; $sb submit 2.yaml; $sb diff r1 r2 --json
          """
              .formatted(server.address(), CliScript.path());
      Shell.Result result = Shell.run(script, temp.toString());

      assertThat(result.output().replace('"', '\''))
          .contains(
              "{'path':'spec.tasks.a.container.image','left':'python:3.12','right':'python:3.13'}",
              "{'path':'spec.tasks.b.when','left':'','right':'all-done'}",
              "{'path':'spec.tasks.b.if','left':'tasks.a.n > 1','right':'tasks.a.n > 2'}",
              "{'path':'spec.tasks.b.for-each','left':'${tasks.a.days}','right':'${tasks.a.shops}'}",
              "'partial':false");
    }
  }

  private static String job(String image, String rule, String condition, String output) {
    return """
      name: etl
      defaults: {runs-on: nowhere}
      tasks:
        a: {script: x, container: "%s"}
        b: {script: x, needs: a, when: %s, if: "%s", for-each: "${tasks.a.%s}"}
      """
        .formatted(image, rule, condition, output);
  }
}
