package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.cli.Responses;
import dev.signalbox.cli.Sessions.Ended;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TerminalEscapesTest extends ServerFixture {
  /** Escape sequences: a window title, a colour that the CLI also uses, and an 8-bit CSI. */
  private static final String ESCAPES = "\u001b]0;x\u0007\u001b[31mRED\u009b2J";

  private static void assertShownAsText(Ended ended) {
    assertThat(ended.out() + ended.err())
        .contains("\\x1b]0;x\\x07\\x1b[31mRED\\x9b2J")
        .doesNotContain("\u001b]", "\u0007", "\u001b[31mRED", "\u009b");
  }

  @Test
  void anArgumentInAnErrorIsShownAsTextAndTheCodeKeepsItsColour() {
    Ended ended = sessions.runOnTerminal("logs", "r1", "--stream", ESCAPES);
    assertShownAsText(ended);
    assertThat(ended.err()).contains("\u001b[31mSB-CLI-402:\u001b[0m");
    assertShownAsText(sessions.run("logs", "r1", "--stream", ESCAPES));
  }

  @Test
  void aFileNameIsShownAsTextOnBothStreams() throws IOException {
    var jobs = Files.createDirectory(directory.resolve("jobs"));
    Files.writeString(jobs.resolve("a\u001b]0;x\u0007.yaml"), "scrip: x");
    Files.writeString(jobs.resolve("b\u001b]0;x\u0007.yaml"), "{name: b, script: x}");
    Ended ended = sessions.runOnTerminal("validate", "jobs");
    assertThat(ended.out() + ended.err())
        .contains("a\\x1b]0;x\\x07.yaml", "b\\x1b]0;x\\x07.yaml")
        .doesNotContain("\u001b]");
  }

  @Test
  @Tag("slow")
  void theErrorOfATaskIsShownAsTextInTheProgress() throws IOException {
    var failed = Responses.state("a", 0, "FAILED", 1).toBuilder();
    failed.getStatusBuilder().setMessage(ESCAPES);
    Files.writeString(directory.resolve("j.yaml"), "tasks: {a: {script: x}, b: {script: x}}");
    server.here(directory).page(JobStatus.Code.FAILED, failed.build());
    assertShownAsText(sessions.runOnTerminal("run", "j.yaml"));
  }
}
