package dev.signalbox.server.transport.http;

import dev.signalbox.api.v1.Error;
import dev.signalbox.arrow.ArrowStream;
import dev.signalbox.arrow.UnfitValueException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.service.output.RowPage;
import java.io.IOException;
import java.util.Map;

/** Pages of a fetch as Arrow streams: the rows in the body, all else in headers. */
final class ArrowPages {
  static final String MEDIA_TYPE = ArrowStream.MEDIA_TYPE;

  /** The OpenAPI description of a response without a body. */
  static final String EMPTY = "With Arrow: there are no rows yet. Fetch again with the new token.";

  private static final String TOKEN = "Signalbox-Token";
  private static final String END = "Signalbox-End";
  private static final String STATUS = "Signalbox-Status";
  private static final String NOTICE = "Signalbox-Notice";
  private static final String TASK = "Signalbox-Task";
  private static final String ATTEMPT = "Signalbox-Attempt";
  private static final String STATEMENT = "Signalbox-Statement";

  /** The response headers of every page, with their descriptions. */
  static final Map<String, String> HEADERS =
      Map.of(
          TOKEN, "With Arrow: the token for the next page.",
          END, "With Arrow: whether the run has ended and everything has been delivered.",
          STATUS, "With Arrow: the run's status code.",
          NOTICE, "With Arrow: the notices that precede the rows, if any.");

  /** The additional headers of a page that has rows. */
  static final Map<String, String> HEADERS_OF_ROWS =
      Map.of(
          TASK, "With Arrow: the task that returned the rows.",
          ATTEMPT, "With Arrow: the attempt that returned the rows.",
          STATEMENT, "With Arrow: the number of the statement.");

  private static final int UNPROCESSABLE = 422;
  private static final int NOTICE_CHARS_MAX = 2_000;

  private final Answers answers;

  ArrowPages(Answers answers) {
    this.answers = answers;
  }

  static boolean wanted(Exchange request) {
    return request.header("Accept").orElse("").contains(MEDIA_TYPE);
  }

  void send(Exchange response, RowPage page) throws IOException {
    RowPage.Result result = page.result();
    if (result == null) {
      head(response, page);
      answers.sendNothing(response);
      return;
    }
    // Buffer the body, so that a value that Arrow cannot hold still gets an error response.
    BufferedBody body =
        new BufferedBody(
            () -> {
              head(response, page, result);
              return response.stream();
            });
    try {
      result.writeArrow(body);
    } catch (UnfitValueException e) {
      if (response.committed()) {
        throw new Exchange.Aborted(e.text());
      }
      response.setStatus(UNPROCESSABLE);
      answers.send(
          response,
          Error.newBuilder().setCode(ErrorCode.ARROW_VALUE_UNFIT.id()).setMessage(e.text()));
      return;
    }
    byte[] rest = body.rest();
    if (rest != null) {
      head(response, page, result);
      response.send(rest);
    }
  }

  private void head(Exchange response, RowPage page) {
    answers.guard(response);
    response.setHeader(TOKEN, page.token());
    response.setHeader(END, String.valueOf(page.end()));
    response.setHeader(STATUS, page.status().name());
    if (!page.notices().isEmpty()) {
      response.setHeader(NOTICE, ascii(String.join("; ", page.notices())));
    }
  }

  private void head(Exchange response, RowPage page, RowPage.Result result) {
    head(response, page);
    response.setHeader(TASK, result.task());
    response.setHeader(ATTEMPT, String.valueOf(result.attempt()));
    response.setHeader(STATEMENT, String.valueOf(result.head().getStatement()));
    response.setHeader("Content-Type", MEDIA_TYPE);
  }

  /** Truncates text and replaces the characters that a header cannot contain. */
  private static String ascii(String text) {
    String cut = text.length() <= NOTICE_CHARS_MAX ? text : text.substring(0, NOTICE_CHARS_MAX);
    return cut.replaceAll("[^ -~]", "?");
  }
}
