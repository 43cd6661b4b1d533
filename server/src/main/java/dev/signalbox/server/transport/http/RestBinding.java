package dev.signalbox.server.transport.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.api.v1.ListArtifactsRequest;
import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.file.FileService;
import dev.signalbox.server.service.output.FetchService;
import dev.signalbox.server.service.output.Following;
import dev.signalbox.server.service.output.LogReading;
import dev.signalbox.server.transport.http.Route.Answer;
import dev.signalbox.server.transport.http.Route.Work;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Derives the REST routes from the RPCs. Only responses other than plain JSON need code. */
final class RestBinding {
  private static final String LAST_EVENT_ID = "Last-Event-ID";
  private static final String NDJSON = "application/x-ndjson";

  private final FetchService fetches;
  private final FileService files;
  private final Answers answers;
  private final EventStream events;
  private final ArrowPages arrow;
  private final BrowserLogins logins;

  RestBinding(Services services, Answers answers) {
    this.fetches = services.fetches();
    this.files = services.files();
    this.answers = answers;
    this.events = new EventStream(answers);
    this.arrow = new ArrowPages(answers);
    this.logins = new BrowserLogins(answers);
  }

  List<Route> routes(OperationTable table) {
    return table.entries().stream()
        .flatMap(
            entry ->
                entry.operation().get().rule().getHttpList().stream()
                    .map(rule -> route(entry, rule)))
        .toList();
  }

  private Route route(OperationTable.Entry<?, ?> entry, HttpRoute rule) {
    Operation operation = entry.operation().get();
    Descriptor response = Objects.requireNonNull(operation.rpc()).getOutputType();
    Answer answer =
        switch (rule.getId()) {
          case "fetch" -> new Answer(Answers.JSON, response, ArrowPages.MEDIA_TYPE);
          case "watch", "events", ChangeEvents.ROUTE ->
              new Answer(EventStream.MEDIA_TYPE, response, null);
          case "logs" -> new Answer(NDJSON, response, Answer.TEXT);
          case "exportRows" -> new Answer(CsvDownload.MEDIA_TYPE, null, null);
          case "downloadArtifact" -> new Answer(Answer.BYTES, null, null);
          default -> new Answer(Answers.JSON, response, null);
        };
    Work work =
        switch (rule.getId()) {
          case "fetch" -> orArrow(json(entry));
          case "watch" -> this::watch;
          case "events" -> this::events;
          case ChangeEvents.ROUTE -> ChangeEvents.work(entry, answers);
          case "logs" -> this::logs;
          case "exportRows" -> CsvDownload.of(entry, answers);
          case "downloadArtifact" -> this::download;
          case BrowserLogins.START -> logins.start(rpc(entry));
          case BrowserLogins.FINISH -> logins.finish(rpc(entry));
          case "login" -> logins.login(rpc(entry));
          case "logout" -> logins.logout(rpc(entry));
          default -> json(entry);
        };
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<?>) entry.method().getRequestMarshaller();
    Message prototype = (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
    return new Route(operation, rule, prototype, answer, work);
  }

  private Work json(OperationTable.Entry<?, ?> entry) {
    Route.Rpc rpc = rpc(entry);
    return (exchange, call, request) ->
        page(call).send(exchange, rpc.call(exchange, call, request));
  }

  private static <A, B> Route.Rpc rpc(OperationTable.Entry<A, B> entry) {
    if (!(entry.handler() instanceof Handler.Unary<A, B> handler)) {
      throw new IllegalStateException(
          entry.method().getFullMethodName() + " needs an encoding for REST");
    }
    var marshaller =
        (MethodDescriptor.ReflectableMarshaller<A>) entry.method().getRequestMarshaller();
    return (exchange, call, request) -> {
      CompletionStage<B> response =
          handler.handle(call, marshaller.getMessageClass().cast(request));
      Message result = (Message) await(response);
      exchange.result(result);
      return result;
    };
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    try {
      return stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  /** For HTTP calls the sizing is a {@link PrintedPage}, which measures items as JSON. */
  private static PrintedPage page(CallContext call) {
    return (PrintedPage) call.sizing();
  }

  private Work orArrow(Work json) {
    return (exchange, call, request) -> {
      if (ArrowPages.wanted(exchange)) {
        arrow.send(
            exchange, fetches.fetchRows(call.caller(), (FetchRequest) request, call.client()));
      } else {
        json.handle(exchange, call, request);
      }
    };
  }

  private void watch(Exchange exchange, CallContext call, Message request) throws Exception {
    String token = exchange.header(LAST_EVENT_ID).orElse(((FetchRequest) request).getToken());
    follow(exchange, call, (FetchRequest) request, token);
  }

  private void events(Exchange exchange, CallContext call, Message request) throws Exception {
    GetRequest run = GetRequest.newBuilder().setRun(((FetchRequest) request).getToken()).build();
    String token = fetches.tokenOf(call.caller(), run, exchange.header(LAST_EVENT_ID));
    follow(exchange, call, (FetchRequest) request, token);
  }

  private void follow(Exchange exchange, CallContext call, FetchRequest request, String token)
      throws IOException, InterruptedException {
    FetchRequest from = request.toBuilder().setToken(token).build();
    try (Following following = fetches.follow(call.caller(), from, call.sizing())) {
      events.send(exchange, following, page(call), exchange.header(LAST_EVENT_ID).isPresent());
    }
  }

  private void logs(Exchange exchange, CallContext call, Message request) throws Exception {
    LogReading reading = fetches.logs(call.caller(), (LogsRequest) request);
    Presence client = call.client();
    Optional<List<LogChunk>> chunks = reading.next(client);
    boolean json = exchange.header("Accept").orElse("").contains("json");
    answers.guard(exchange);
    exchange.setHeader("Content-Type", json ? NDJSON : Answer.TEXT + "; charset=utf-8");
    // Closed only on success: closing tells the client that the body is complete.
    OutputStream out = exchange.stream();
    while (chunks.isPresent()) {
      for (LogChunk chunk : chunks.get()) {
        out.write(json ? line(chunk) : plain(chunk));
      }
      out.flush();
      chunks = reading.next(client);
    }
    if (client.left()) {
      // Unlike events, a plain log has no keep-alive to test whether the client still reads.
      throw new Exchange.Aborted("the client has left");
    }
    out.close();
  }

  private byte[] line(LogChunk chunk) {
    return (answers.json(chunk) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] plain(LogChunk chunk) {
    return chunk.hasNotice()
        ? ("\n[signalbox] " + chunk.getNotice().getText() + "\n").getBytes(StandardCharsets.UTF_8)
        : chunk.getData().toByteArray();
  }

  private void download(Exchange exchange, CallContext call, Message request) {
    String path = Objects.requireNonNullElse(exchange.query().getValue("path"), "");
    files.download(
        call.caller(),
        (ListArtifactsRequest) request,
        path,
        () -> {
          String name =
              URLEncoder.encode(path.substring(path.lastIndexOf('/') + 1), StandardCharsets.UTF_8)
                  .replace("+", "%20")
                  .replace("*", "%2A");
          // Force a download: a task wrote this file, so a browser must never render it as a page.
          exchange.setHeader("Content-Type", Answer.BYTES);
          answers.guard(exchange);
          exchange.setHeader(
              "Content-Disposition",
              "attachment; filename=\"%s\"; filename*=UTF-8''%s"
                  .formatted(name.replaceAll("(%..)+", "_"), name));
          return exchange.stream();
        });
  }
}
