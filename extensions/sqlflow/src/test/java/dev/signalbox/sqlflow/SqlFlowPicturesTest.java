package dev.signalbox.sqlflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.api.sqlflow.FetchResponse;
import dev.signalbox.api.sqlflow.Response.ResponseCase;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Picture;
import dev.signalbox.rows.output.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SqlFlowPicturesTest extends SqlFlowFixture {
  private static final Frame HEAD = new Frame.Head(2, List.of(Picture.COLUMN));
  private static final Frame SVG = new Frame.Rows(List.of(List.of(Value.Text.of("<svg/>"))));
  private static final String HTML =
      "data:text/html,<div align='center'><img src='data:image/svg+xml;base64,PHN2Zy8+' /></div>";

  @Test
  void aPictureIsAnHtmlMessageBeforeTheEndOfItsTable() throws Exception {
    FetchRequest request = begin();
    write(head(1, "a"), rows(0, 1), done(1, 1), HEAD, SVG, head(2, "b"), rows(0, 1), done(2, 1));
    succeed();
    FetchResponse first = fetch(request);
    assertThat(cases(first)).containsExactly(ResponseCase.HEAD, ResponseCase.ROW, ResponseCase.EOE);
    FetchResponse second = fetch(first.getUpdatedFetchSince());
    assertThat(cases(second))
        .containsExactly(
            ResponseCase.MESSAGE, ResponseCase.HEAD, ResponseCase.ROW, ResponseCase.EOE);
    assertThat(messages(second)).containsExactly(HTML);
  }

  @Test
  void anAnswerMayEndBetweenThePicturesHeadAndItsRow() throws Exception {
    FetchRequest request = begin();
    log("explaining\n");
    write(HEAD);
    FetchResponse first = fetch(request);
    write(SVG, done(2, 1));
    succeed();
    FetchResponse second = fetch(first.getUpdatedFetchSince());
    assertThat(cases(second)).containsExactly(ResponseCase.MESSAGE);
    assertThat(messages(second)).containsExactly(HTML);
  }
}
