package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.Response;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.token.Cursor.Position;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.server.store.output.OutputSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes pages' rows as Arrow, which needs the column header even from an earlier page. */
public final class RowPages {
  private final Fetching fetching;
  private final RunFinder runs;
  private final OutputSource output;
  private final TokenCodec tokens;
  private final DataSources dataSources;

  public RowPages(Fetching fetching, RunFinder runs, OutputSource output, DataSources dataSources) {
    this.fetching = fetching;
    this.runs = runs;
    this.output = output;
    this.tokens = runs.tokens();
    this.dataSources = dataSources;
  }

  /** If the client wants Arrow, requests the packed rows that {@link #encode} converts. */
  public static FetchRequest source(FetchRequest request) {
    return request.getArrowRows()
        ? request.toBuilder().setPackedRows(true).setColumnBatches(true).build()
        : request;
  }

  /** The page with its rows as Arrow, if the request allows that. */
  public FetchResponse encode(FetchRequest request, FetchResponse page) {
    if (!request.getArrowRows()
        || page.getResponsesList().stream().noneMatch(OneResult::belongsToResult)) {
      return page;
    }
    Token from = tokens.decode(request.getToken()).orElseThrow(ApiErrors::badToken);
    Run run = run(from);
    ArrowResponses arrow =
        new ArrowResponses(
            task -> database(run, run.spec().indexOf(task)),
            rows -> certainHeadBefore(run, rows, from));
    return page.toBuilder()
        .clearResponses()
        .addAllResponses(arrow.encode(page.getResponsesList()))
        .build();
  }

  /**
   * The column header for rows whose result began on an earlier page. Empty if an attempt of the
   * task took over an earlier attempt's pod: repeated output is then skipped, so the header at the
   * token's position may belong to another result.
   */
  private Optional<Head> certainHeadBefore(Run run, Response rows, Token from) {
    int task = run.spec().indexOf(rows.getTask());
    AdoptedOutput adopted = new AdoptedOutput(run, List.of(), from.holdsDelivered());
    boolean adoptions =
        run.task(task).attempts().stream()
            .anyMatch(each -> adopted.number(task, each.number()) != each.number());
    return adoptions ? Optional.empty() : Optional.of(headBefore(run, task, rows, from));
  }

  private Run run(Token from) {
    return runs.find(from).orElseThrow(() -> ApiErrors.noSuchRun(from.run().toString()));
  }

  /** Fetches the rows of at most one result, with its column header. */
  public RowPage fetch(FetchRequest request, Presence client) throws InterruptedException {
    FetchRequest packed =
        request.toBuilder().setPackedRows(true).setColumnBatches(true).clearRepeatHeads().build();
    FetchResponse page =
        fetching.fetch(packed, client, Sizing.PROTOBUF, OneResult::new, CpuPermits.AT_ONCE);
    List<String> notices =
        page.getResponsesList().stream()
            .filter(Response::hasNotice)
            .map(response -> response.getNotice().getText())
            .toList();
    return new RowPage(
        page.getJobStatus().getCode(),
        page.getToken(),
        page.getEnd(),
        notices,
        result(request.getToken(), page.getResponsesList()));
  }

  private RowPage.@Nullable Result result(String token, List<Response> responses) {
    Optional<Response> found = responses.stream().filter(OneResult::belongsToResult).findFirst();
    if (found.isEmpty()) {
      return null;
    }
    Response first = found.get();
    Token from = tokens.decode(token).orElseThrow(ApiErrors::badToken);
    Run run = run(from);
    int task = run.spec().indexOf(first.getTask());
    Head head = first.hasHead() ? first.getHead() : headBefore(run, task, first, from);
    List<Response> rows = responses.stream().filter(OneResult::hasRows).toList();
    return new RowPage.Result(first.getTask(), first.getAttempt(), database(run, task), head, rows);
  }

  private Head headBefore(Run run, int task, Response row, Token from) {
    // Clients see attempts that shared a pod under one number. Find the real one in the cursor.
    AdoptedOutput adopted = new AdoptedOutput(run, List.of(), from.holdsDelivered());
    int attempt = row.getAttempt();
    long offset = 0;
    for (Attempt each : run.task(task).attempts()) {
      for (Position position : from.cursor().positions()) {
        if (position.ordinal() == each.ordinal()
            && adopted.number(task, each.number()) == row.getAttempt()) {
          attempt = each.number();
          offset = position.offset();
        }
      }
    }
    Frame.Head head =
        output
            .head(run.id(), task, attempt, offset)
            .orElseThrow(
                () ->
                    new ServiceException(
                        ErrorCode.OUTPUT_LOST,
                        ErrorCode.Status.INTERNAL,
                        "the output has rows without a result schema; fetch it as JSON"));
    return Responses.all(head, new Responses.Source(row.getTask(), row.getAttempt()))
        .getFirst()
        .getHead();
  }

  private String database(Run run, int task) {
    return dataSources.kind(StoredSource.target(run, task, runs.replica().values()));
  }
}
