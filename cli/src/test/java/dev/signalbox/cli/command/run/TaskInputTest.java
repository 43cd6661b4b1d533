package dev.signalbox.cli.command.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.command.ServerFixture;
import dev.signalbox.cli.connect.Link;
import dev.signalbox.cli.connect.RemoteEndpoint;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.run.InputPart;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TaskInputTest extends ServerFixture {
  @Test
  void allInputIsSentInOrderDespitePartialWrites() {
    byte[] bytes = new byte[3 * InputPart.BYTES_MAX + 17];
    new Random(3).nextBytes(bytes);
    try (Link link = new Link(RemoteEndpoint.parse(server.address()), notice -> {})) {
      TaskInput input = new TaskInput(link, "r1");
      assertThat(input.send(bytes, 5)).isTrue();
      assertThat(input.send(bytes, bytes.length)).isTrue();
      input.end();
      assertThat(input.send(bytes, 1)).as("the task reads no more").isFalse();
    }
    assertThat(server.input().size()).isEqualTo(bytes.length + 5);
    assertThat(server.input().substring(5).toByteArray()).isEqualTo(bytes);
  }

  @Test
  void commandThatReadsStdinGetsAFetchTimeout() {
    server.page(dev.signalbox.api.v1.JobStatus.Code.SUCCEEDED);
    assertThat(sessions.input("a\n").run("run", "-i", "--", "sort").code()).isZero();
    RunRequest request = server.submitted().getFirst();
    assertThat(request.getSpec().getTasks(0).getInput()).isTrue();
    assertThat(Times.duration(request.getFetchTimeout())).isEqualTo(Duration.ofMinutes(1));
    assertThat(sessions.run("run", "-i", "job.yaml").err())
        .contains("SB-CLI-403: --input requires a command");
  }
}
