package dev.signalbox.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.LogLine;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Value;
import dev.signalbox.api.v1.Values;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrintedPageTest {
  private final Answers answers = new Answers();
  private final PrintedPage printed = new PrintedPage(answers);

  private static Response line(String text) {
    return Response.newBuilder().setTask("t").setLog(LogLine.newBuilder().setText(text)).build();
  }

  private static FetchResponse page(Response... responses) {
    return FetchResponse.newBuilder()
        .setJobStatus(JobStatus.newBuilder().setMessage("\"responses\":[] é"))
        .addAllResponses(List.of(responses))
        .setToken("sb1_x")
        .build();
  }

  private static String text(byte[] json) {
    return new String(json, StandardCharsets.UTF_8);
  }

  @Test
  void pageEqualsTheJsonOfTheWholeMessage() throws Exception {
    Response[] responses = {line("\"responses\":[]"), line("\u96e8\0"), line("")};
    int bytes = 0;
    for (Response response : responses) {
      bytes += printed.bytes(response);
    }
    FetchResponse page = page(responses);
    byte[] json = printed.take(page);
    assertThat(text(json)).isEqualTo(answers.json(page));
    // The reported sizes are exact, except that the last part has no comma.
    assertThat(json).hasSize(printed.take(page()).length + bytes - 1);
  }

  @Test
  void listEqualsTheJsonOfTheWholeMessage() throws Exception {
    Run run = Run.newBuilder().setId("r1").setMessage("\"runs\":[]").build();
    printed.bytes(run);
    ListResponse list = ListResponse.newBuilder().addRuns(run).setNextPageToken("r1").build();
    assertThat(text(printed.take(list))).isEqualTo(answers.json(list));
    assertThat(text(printed.take(ListResponse.getDefaultInstance()))).isEqualTo("{\"runs\":[]}");
  }

  @Test
  void sentPageIsNotRetained() throws Exception {
    Response response = line("x");
    printed.bytes(response);
    printed.take(page(response));
    assertThatThrownBy(() -> printed.take(page(response))).hasMessage("a part is not sized");
  }

  @Test
  void longRowEqualsTheJsonOfItsMessage() throws Exception {
    String text = "\u96e8\n\"\\\u0001 ".repeat(200_000);
    Value string = Value.newBuilder().setString(text).build();
    Row.Builder row =
        Row.newBuilder()
            .addValues(string)
            .addValues(Value.newBuilder().setNull(true))
            .addValues(Value.newBuilder().setDouble(Double.NaN))
            .addValues(Value.newBuilder().setJson("{\"a\": 1}"))
            .addValues(Value.newBuilder().setBytes(ByteString.copyFromUtf8(text)))
            .addValues(
                Value.newBuilder()
                    .setArray(
                        Values.newBuilder()
                            .addValues(Value.newBuilder().setInt(-5))
                            .addValues(string)));
    FetchResponse page = page(Response.newBuilder().setTask("t").setAttempt(2).setRow(row).build());
    printed.bytes(page.getResponses(0));
    FetchResponse.Builder parsed = FetchResponse.newBuilder();
    JsonFormat.parser().merge(text(printed.take(page)), parsed);
    assertThat(parsed.build()).isEqualTo(page);
  }
}
