package dev.signalbox.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

final class ScreenTest {
  @Test
  void twoStreamsIntoOnePipeKeepTheirOrder() {
    var pipe = new ByteArrayOutputStream();
    var out = new BufferedOutputStream(pipe);
    var err = new BufferedOutputStream(pipe);
    Screen screen =
        Screen.plain(new Terminal(out, err, false, false, WindowSize.fixed(80, 24), false));
    screen.outLine("1");
    screen.errLine("2");
    screen.outLine("3");
    screen.settle();
    assertThat(pipe.toString(UTF_8)).isEqualTo("1\n2\n3\n");
  }
}
