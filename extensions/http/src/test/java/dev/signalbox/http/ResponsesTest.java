package dev.signalbox.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a task makes of a series of responses. */
class ResponsesTest {
  @TempDir Path directory;
  private final List<String> replies = new CopyOnWriteArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<String, String> options = new TreeMap<>();
  private final Map<String, String> variables = new TreeMap<>();
  private final HttpServer service =
      HttpServer.create(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);
  private final String origin = "http://127.0.0.1:" + service.getAddress().getPort();

  ResponsesTest() throws IOException {
    service.start();
  }

  @AfterEach
  void stop() {
    service.stop(0);
  }

  /** A reply is a status or a body. The rest are 404. */
  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(
          "%s %s %s\n%s"
              .formatted(
                  exchange.getRequestURI(),
                  exchange.getRequestHeaders().getFirst("Authorization"),
                  exchange.getRequestHeaders().getFirst("Content-Type"),
                  new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
      String reply = replies.isEmpty() ? "404" : replies.removeFirst().strip();
      exchange.getResponseHeaders().add("ETag", "\"v1\"");
      if (reply.contains("RANGE")) {
        exchange.getResponseHeaders().add("Content-Range", "0-0/25");
      }
      if (reply.equals("403")) {
        exchange.getResponseHeaders().add("X-RateLimit-Remaining", "0");
        exchange.getResponseHeaders().add("X-RateLimit-Reset", "1");
      }
      exchange
          .getResponseHeaders()
          .add(
              "Content-Type",
              reply.equals("HTML")
                  ? "text/html"
                  : reply.startsWith("PNG") ? "image/png" : "application/json; charset=iso-8859-1");
      exchange.sendResponseHeaders(
          reply.matches("\\d{3}")
              ? Integer.parseInt(reply)
              : Map.of("HTML", 404, "ACCEPTED", 202).getOrDefault(reply, 200),
          0);
      String body = reply.replace("ACCEPTED", "{'d': []}").replace('\'', '"');
      exchange.getResponseBody().write(body.getBytes(ISO_8859_1));
    }
  }

  /** Settings are written as {@code name=value}, with spaces between them. Returns the outputs. */
  private String run(String settings) throws Exception {
    Map<String, String> all = new TreeMap<>(Map.of("via", "api"));
    for (String pair : settings.isEmpty() ? new String[0] : settings.split(" ", -1)) {
      all.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
    }
    Path outputs = Files.writeString(directory.resolve("outputs"), "");
    variables.put(TaskContext.OUTPUTS_VARIABLE, outputs.toString());
    variables.put(TaskContext.MERGE_KEYS_VARIABLE, "[\"id\"]");
    TaskProgram.run(
        "http",
        new TaskContext(
            all,
            List.of(new Connection("api", "http", options).with("url", origin)),
            directory,
            new PrintStream(log, true, UTF_8),
            variables));
    return Files.readString(outputs);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
    ``                           | {'d': [1], 'has_more': true}                           | [1]     | has_more
    ``                           | {'d': [1], 'meta': {'next_cursor': 'x'}}               | [1]     | meta.next_cursor
    ``                           | {'d': [1], 'totalSize': 2}                             | [1]     | total of 2
    ``                           | {'d': [1], 'incomplete_results': true}                 | [1]     | incomplete
    partial=true                 | {'d': [1], 'has_more': true}                           | [1]     | ``
    ``                           | {'d': [1], 'has_more': false, 'next': 'x', 'total': 1} | [1]     | ``
    pages.cursor=c? pages.param=c | {'d': [1], 'nextPollIn': 5, 'nextSyncToken': 's'}     | [1]     | ``
    pages.cursor=c pages.param=c | {'d': [1], 'nextPollIn': 5}                            | [1]     | only page
    pages.cursor=c pages.param=c | {'d': [1], 'c': 1}; {'d': [], 'c': 2}; {'d': [2], 'c': 3}; {'d': [], 'c': 3} | [1,2] | ``
    pages.cursor=c pages.param=c | {'d': [1], 'c': 1}; {'d': [2], 'c': 1}; {'d': [], 'c': 1} | [1,2] | ``
    pages.cursor=c pages.param=c | {'d': [1], 'c': 1}; {'d': [2; {'d': [3], 'c': 1}; {'d': [1], 'c': 1}; {'d': [2], 'c': 1}; {'d': [3]} | [1,2,3] | ``
    pages.cursor=c pages.param=c | {'d': [1], 'c': 1, 'total': 3}; {'d': [2], 'total': 3} | [1,2]   | total of 3
    pages.cursor=c pages.param=c | {'d': [1], 'c': 1, 'total': 3}; {'d': [2], 'total': 2} | [1,2]   | ``
    pages.page=p allow-status.0=404 | {'d': [1]}; 404; {'d': [0]}                         | [1]     | page 0 has items
    pages.page=p                 | {'d': [1]}; {'d': []}; {'d': [1]}                      | [1]     | ``
    pages.page=p query.p=1 allow-status.0=404 | {'d': [1]}; 404; {'d': [0]}               | [1]     | ``
    pages.offset=o               | {'d': [1, 2]}; {'d': [3]}; 404                         | [1,2,3] | ``
    pages.offset=o               | {'d': [1], 'total': 1}; 404                            | [1]     | ``
    pages.offset=o               | {'d': [1], 'has_more': false}; 404                     | [1]     | ``
    pages.offset=o               | {'d': [1], 'next': null}; 404                          | [1]     | ``
    pages.page=p query.p=1       | {'d': [1], 'total_pages': 1}; 404                      | [1]     | ``
    pages.cursor=c pages.param=c | {'d': [0], 'c': 0}; {'d': [1], 'c': 1}; {'d': [2]}     | [0,1,2] | ``
    pages.cursor=c pages.param=c | {'d': [1], 'c': 0}; {'d': [1], 'c': 0}                 | [1]     | ``
    pages.cursor=c pages.param=c | {'d': [1], 'c': 0}; {'d': [], 'c': 0}                  | [1]     | ``
    pages.cursor=c pages.param=c | {'d': [{'id': 1}], 'c': 5}; {'d': [{'id': 2}], 'c': 0}; {'d': [{'id': 1, 's': 2}], 'c': 5} | [{"id":1},{"id":2}] | ``
    pages.cursor=c pages.param=c pages.more=m | {'d': [1], 'c': 1, 'm': true}; {'d': [], 'c': 1, 'm': true} | [1] | says that there is more
    ``                           | ACCEPTED                                               | []      | 202
    pages.page=p pages.at-most=1 | {'d': [1]}; {'d': []}                                  | [1]     | ``
    pages.offset=o               | {'d': [1, 2], 'count': 2}; {'d': [3], 'count': 1}      | [1,2,3] | ``
    pages.page=p                 | {'d': [{'id': 1, 's': 1}]}; {'d': []}; {'d': [{'id': 1, 's': 2}]} | [{"id":1,"s":1}] | ``
    ``                           | {'id': 7, 'total': 4200, 'd': [1]}                     | [1]     | ``
    pages.offset=o query.o=2     | {'d': [3], 'total': 3}; {'d': []}                      | [3]     | ``
    pages.offset=o pages.total=none | {'d': [1], 'total': 4999}; {'d': []}                | [1]     | ``
    pages.cursor=c pages.param=c | {'d': [{'id': 1}], 'c': 1}; {'d': [{'id': 1, 'v': 2}]} | [{"id":1,"v":2}] | came again
    pages.cursor=c pages.param=c key.0=id | {'d': [{'id': 1}], 'c': 1}; {'d': [{'id': 1, 'v': 2}]} | [{"id":1,"v":2}] | ``
    pages.offset=o key.0=id      | {'d': [{'id': 1}]}; {'d': [{'id': 1, 'v': 2}]}; 404; {'d': [{'id': 2}]}; {'d': [{'id': 1}]}; {'d': []} | [{"id":2},{"id":1}] | ``
    pages.offset=o               | {'d': [0], 'total': 3}; {'d': [2], 'total': 2}; 404; {'d': [1], 'total': 2}; {'d': [2], 'total': 2} | [1,2] | ``
    pages.offset=o               | {'d': [0], 'total': 4}; {'d': [2], 'total': 3}; 404; {'d': [1], 'total': 3}; {'d': [3], 'total': 2} | [1,3] | has changed
    pages.offset=o               | {'d': [0], 'total': 4}; {'d': [2], 'total': 3}; {'d': []}; 400 | [0,2] | has changed
    pages.offset=o               | {'d': [{'id': 2}], 'total': 2}; {'d': [{'id': 2}, {'id': 1}], 'total': 3} | [{"id":2},{"id":1}] | ``
    pages.page=p query.p=1       | {'d': [1], 'total_pages': 3}; {'d': []}; {'d': [2], 'total_pages': 3}; {'d': [2]} | [1,2] | ``
    pages.page=p query.p=1 pages.more=m | {'d': [1], 'm': true}; {'d': [], 'm': true}; {'d': [2], 'm': false} | [1,2] | ``
    ``                           | {'d': [1], 'nbPages': 2}                               | [1]     | has 2 pages
    pages.cursor=c pages.param=c | {'d': [1], 'c': 7}; {'d': [2], 'c': 0}                 | [1,2]   | ``
    ``                           | {'d': [{'id': 1}, {'id': 1, 'v': 2}]}                  | [{"id":1},{"id":1,"v":2}] | ``
    ``                           | {'d': [1], 'errors': [{'message': 'partly'}]}          | [1]     | partly
    pages.page=p query.p=1       | {'d': [1]}; {'d': [], 'success': false}                | [1]     | reports an error
    pages.page=p query.p=1       | {'d': [1]}; {'d': [], 'error_message': 'over the limit'} | [1]   | over the limit
    pages.page=p query.p=1       | {'d': [1]}; {'d': [], 'errmsg': 'ok', 'errorMessage': ''} | [1]  | ``
    ``                           | {'d': [1], 'end_of_stream': false}                     | [1]     | end_of_stream
    pages.cursor=c pages.param=c pages.done=e | {'d': [1], 'c': 1, 'e': false}; {'d': [], 'c': 2, 'e': false}; {'d': [2], 'c': 3, 'e': true} | [1,2] | ``
    pages.page=p query.p=1 items=d? | {'d': [1]}; {'Note': 'too many calls'}              | [1]     | may be an error notice
    pages.page=p query.p=1 items=d? | {'d': [1], 'n': 1}; {'n': 0}                        | [1]     | ``
    pages.page=p query.p=1 items=d? | {'d': [1]}; {}                                      | [1]     | ``
    pages.page=p query.p=1 pages.more=m | {'d': [1], 'm': 'True'}; {'d': [2], 'm': 'False'} | [1,2] | ``
    pages.page=p query.p=1 pages.more=isLast | {'d': [1], 'isLast': false}                | [1]     | isLast
    pages.cursor=header:ETag pages.param=c | {'d': [1]}; {'d': [2]}; {'d': []}            | [1,2]   | ``
    ``                           | {'d': [1], '_shards': {'failed': 1}}                   | [1]     | _shards.failed
    ``                           | {'d': [1], 'offset': 'itr1/rec1'}                      | [1]     | offset
    ``                           | {'d': [1], 'link': [{'relation': 'next', 'url': '/2'}]} | [1]    | link.next
    ``                           | {'d': [1], 'links': [{'rel': 'self', 'href': '/1'}]}   | [1]     | ``
    pages.link=l                 | {'d': [1], 'l': [{'rel': 'self', 'href': '/1'}, {'rel': 'next', 'href': '/2'}]}; {'d': [2], 'l': [{'rel': 'prev', 'href': '/1'}]} | [1,2] | ``
    ``                           | {'d': [1], 'continuationToken': 'x'}                   | [1]     | continuationToken
    ``                           | {'d': [1], 'LastEvaluatedKey': {'id': {'S': 'x'}}}     | [1]     | LastEvaluatedKey
    ``                           | {'d': [1], 'exceededTransferLimit': true}              | [1]     | exceededTransferLimit
    ``                           | {'d': [1], 'info': {'more_records': true}}             | [1]     | more_records
    ``                           | {'d': [1], 'hydra:view': {'hydra:next': '/2'}}         | [1]     | hydra:next
    ``                           | {'d': [1], 'RANGE': 0}                                 | [1]     | total of 25
    pages.page=p query.p=1       | {'d': [1]}; {'d': [], 'code': 429}                     | [1]     | reports an error
    pages.page=p query.p=1       | {'d': [1]}; {'d': [], 'code': 404}                     | [1]     | ``
    error=none                   | {'d': [1], 'errors': [{'message': 'partly'}]}          | [1]     | ``
    ``                           | {'d': ['Köln']}                                        | ["Köln"] | ``
    """)
  void aListIsWholeOrHasAWarning(String settings, String pages, String saved, String warning)
      throws Exception {
    replies.addAll(List.of(pages.split(";", -1)));
    run(("items=d save=a.json " + settings).strip());

    assertThat(directory.resolve("a.json")).content(UTF_8).isEqualToIgnoringWhitespace(saved);
    List<String> warnings =
        log.toString(UTF_8).lines().filter(line -> line.startsWith("Warning")).toList();
    assertThat(warnings)
        .hasSize(warning.isEmpty() ? 0 : 1)
        .allMatch(line -> line.contains(warning));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
    outputs.id=data.order.id                  | {'data': null, 'errors': [{'message': 'denied'}]} | denied
    outputs.id=header:Location                | {}                                            | no header:Location
    error=errors                              | {'errors': [{'message': 'denied'}]}           | denied
    error=error save=a.json                   | {'ok': false, 'error': 'denied'}              | denied
    items=data.d? save=a.json                 | {'data': null, 'errors': [{'message': 'denied'}]} | denied
    items=d? save=a.json                      | {'status': 'error', 'message': 'try later'}   | try later
    items=d? save=a.json pages.offset=o       | {'d': [1]};                                   | is empty
    items=mesages? save=a.json                | {'messages': [{'id': 1}]}                     | Did you mean
    items=d save=a.json pages.page=p          | 404                                           | returned 404
    items=d save=a.json pages.page=p pages.more=m | {'d': [1], 'm': true}; 404                | returned 404
    items=d save=a.json pages.cursor=c pages.param=c | {'d': [1], 'c': 1}; 404                | returned 404
    items=d save=a.json pages.page=p          | {'d': [1]}; HTML                              | gateway
    items=d save=a.json pages.offset=o        | {'d': [1, 2]}; {'d': [3, 4]}; 404             | gateway
    items=d save=a.json pages.offset=o        | {'d': [1], 'isLast': false}; 404              | gateway
    items=d save=a.json pages.offset=o        | {'d': [1], 'total': 2}; 404                   | gateway
    items=d save=a.json key.0=id              | {'d': [{'ID': 1}]}                            | an item has no
    query[].id.0000+=[]                       | {}                                            | is empty
    files.f=../outputs                        | {}                                            | no asset or artifact
    """)
  void theTaskFailsAndSavesNothing(String settings, String pages, String message) {
    replies.addAll(List.of(pages.split(";", -1)));

    assertThatThrownBy(() -> run(settings)).hasMessageContaining(message);
    assertThat(directory.toFile().list()).containsExactly("outputs");
  }

  @ParameterizedTest
  @CsvSource({
    "save=a.csv, <!DOCTYPE html><form>, true",
    "save=a.zip, <html lang=en>, true",
    "save=a.csv error=none, <html>, false",
    "save=a.html, <html>, false",
    "save=a.xls, <html>, false",
    "save=a.csv, <b>name</b>, false"
  })
  void aWebPageInPlaceOfADataFileIsAWarning(String settings, String body, boolean warns)
      throws Exception {
    replies.add(body);
    run(settings);

    assertThat(log.toString(UTF_8).contains("is a web page")).isEqualTo(warns);
  }

  @Test
  void anAllowedStatusDoesNotWaitForItsQuota() throws Exception {
    replies.add("403");

    assertThat(run("allow-status.0=403")).contains("403");
    assertThat(requests).hasSize(1);
  }

  @Test
  void headersAndOptionalFieldsAreOutputs() throws Exception {
    replies.add("{'data': null}");
    assertThat(
            run("outputs.a=header:etag outputs.b=header:Link? outputs.c=data.id? outputs.d=data"))
        .endsWith("a:=\"\\\"v1\\\"\"\nb:=null\nc:=null\nd:=null\n");
  }

  @ParameterizedTest
  @CsvSource({"outputs.n=data.n?, true", "outputs.n=data.n? outputs.s=status, false"})
  void anErrorInPlaceOfAllOptionalFieldsIsAWarning(String settings, boolean warns)
      throws Exception {
    replies.add("{'status': 'error', 'error': 'timed out'}");
    assertThat(run(settings).contains("http.error-body")).isEqualTo(warns);
  }

  @Test
  void aJobThatReadsAnErrorMayHandleIt() throws Exception {
    replies.add("{'state': 'failed', 'result': null, 'error': 'disk'}");
    assertThat(run("outputs.state=state outputs.url=result.url")).contains("url:=null");
    replies.add("{'data': null, 'errors': [{'message': 'denied'}]}");
    assertThat(run("outputs.id=data.id outputs.e=errors.0.message?")).contains("e:=\"denied\"");
  }

  @Test
  void aFieldMayBeNamedLikeAHeader() throws Exception {
    replies.add("{'header:id': 5}");
    assertThat(run("outputs.id=header:id")).endsWith("id:=5\n");
  }

  @Test
  void aRequiredFieldBelowANullIsNullWithAWarning() throws Exception {
    replies.add("{'manager': null}");
    assertThat(run("outputs.boss=manager.id")).contains("boss:=null", "http.null-field");
  }

  @Test
  void filesAndListsAreSent() throws Exception {
    replies.add("{}");
    Files.writeString(directory.resolve("a\".csv"), "id\r\n1\n");
    run("files.doc=a\".csv form.title=Köln query[].id.0000=[1] query[].id.0001+=[2,\"a&b\"]");

    String boundary = requests.getFirst().replaceFirst("(?s).*?boundary=(\\S+).*", "$1");
    assertThat(requests.getFirst().replace(boundary, "B").replace("\r\n", "|"))
        .isEqualTo(
            "/?id=%5B1%5D&id=2&id=a%26b null multipart/form-data; boundary=B\n"
                + "--B|Content-Disposition: form-data; name=\"title\"||Köln|"
                + "--B|Content-Disposition: form-data; name=\"doc\"; filename=\"a%22.csv\"|Content-Type: text/csv||id|1\n|--B--|");
  }

  @Test
  void aBinaryOrLongResponseIsPrintedWholeWithAWarning() throws Exception {
    String text = "word ".repeat(20_000) + "end";
    for (String reply : List.of("PNG\u0089\u00ff", text)) {
      replies.add(reply);
      log.reset();
      assertThat(run("")).contains("http.long-response");
      assertThat(log.toString(ISO_8859_1)).isEqualTo(reply);
    }
  }

  @Test
  void binaryAndLongResponsesOfALoopStayOutOfTheLog() throws Exception {
    variables.put(FanOut.VARIABLE, "north");
    String text = "word ".repeat(20_000) + "end";
    replies.addAll(List.of("PNG\u0089\u00ff", text, text, text));
    assertThat(run("")).contains("bytes:=5").doesNotContain("warning");
    assertThat(log.toString(UTF_8)).contains("image/png, 5 bytes").doesNotContain("PNG");
    assertThat(run("")).contains("http.long-response");
    assertThat(run("log=false")).doesNotContain("http.long-response");
    assertThat(log.size()).isLessThan(2_000);
    run("log=true");
    assertThat(log.toString(UTF_8)).endsWith(text);
  }

  @Test
  void aTokenIsRenewedWhenItsTimeIsUpAndARotationIsAWarning() throws Exception {
    options.putAll(
        Map.of(
            "token-url",
            origin + "/token",
            "client-id",
            "me",
            "oauth.grant_type",
            "refresh_token",
            "oauth.refresh_token",
            "r0"));
    // The pause after the 429 outlasts the first token.
    replies.addAll(
        List.of(
            "503",
            "{'access_token': 'a', 'expires_in': 0.1, 'refresh_token': 'r1'}",
            "429",
            "{'d': [1]}",
            "{'access_token': 'b', 'expires_in': '3600'}",
            "{'d': []}"));

    assertThat(run("items=d save=a.json pages.offset=o")).contains("connection.token-rotated");
    List<String> seen = new ArrayList<>(requests);
    assertThat(seen.get(4)).startsWith("/token").endsWith("refresh_token=r1");
    assertThat(seen.get(5)).startsWith("/?o=1 Bearer b");
  }
}
