package dev.signalbox.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.StatementEnd;
import dev.signalbox.api.v1.Value;
import dev.signalbox.cli.rows.Format;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import dev.signalbox.rows.output.Picture;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PicturesTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @EnumSource
  void noFormatPrintsAPicture(Format format) {
    show(new ResultShape(format, 100, null));
    assertThat(out.toString(UTF_8)).contains("wind").doesNotContain("svg", "picture");
    assertThat(err.toString(UTF_8)).contains("statement 3 has a picture", "--save-pictures DIR");
  }

  @Test
  void aPictureIsSavedInTheDirectory(@TempDir Path dir) {
    show(new ResultShape(Format.CSV, 100, dir.resolve("new")));
    assertThat(dir.resolve("new/why-3.svg")).hasContent("<svg/>");
    assertThat(out.toString(UTF_8).lines()).containsExactly("feature", "wind");
  }

  private void show(ResultShape shape) {
    Screen screen =
        Screen.plain(new Terminal(out, err, false, false, WindowSize.fixed(80, 24), false));
    Results results = shape.results(screen, false);
    result(results, Column.newBuilder().setName("picture").setType(Picture.TYPE), "<svg/>");
    result(results, Column.newBuilder().setName("feature").setType("VARCHAR"), "wind");
    results.end(response().setStatementEnd(StatementEnd.newBuilder().setStatement(3)).build());
    results.flush();
    screen.settle();
  }

  private static void result(Results results, Column.Builder column, String value) {
    results.head(response().setHead(Head.newBuilder().setStatement(3).addColumns(column)).build());
    results.rows(
        response().setRow(Row.newBuilder().addValues(Value.newBuilder().setString(value))).build());
  }

  private static Response.Builder response() {
    return Response.newBuilder().setTask("why").setAttempt(1);
  }
}
