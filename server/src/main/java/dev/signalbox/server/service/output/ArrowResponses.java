package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.ArrowRows;
import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.PackedRows;
import dev.signalbox.api.v1.Response;
import dev.signalbox.arrow.PackedBytes;
import dev.signalbox.arrow.UnfitValueException;
import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.FrameCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Replaces the rows of one page with Arrow streams, one for each sequence of adjacent rows. */
final class ArrowResponses {
  /** Only a long row makes more. It is not copied, because its memory is budgeted once. */
  private static final int BYTES_MAX = 2 * 1024 * 1024;

  private final Function<String, String> databaseOfTask;
  private final Function<Response, Optional<Head>> headOnEarlierPage;
  private final Map<Responses.Source, Optional<Head>> heads = new HashMap<>();

  ArrowResponses(
      Function<String, String> databaseOfTask,
      Function<Response, Optional<Head>> headOnEarlierPage) {
    this.databaseOfTask = databaseOfTask;
    this.headOnEarlierPage = headOnEarlierPage;
  }

  List<Response> encode(List<Response> page) {
    List<Response> encoded = new ArrayList<>();
    int at = 0;
    while (at < page.size()) {
      Response first = page.get(at);
      int end = at + 1;
      if (first.hasHead()) {
        heads.put(source(first), Optional.of(first.getHead()));
        encoded.add(first);
        // The client gets the schema even if the result is empty, or none of its rows fit.
        arrow(first, List.of()).ifPresent(encoded::add);
      } else if (OneResult.hasRows(first)) {
        while (end < page.size()
            && OneResult.hasRows(page.get(end))
            && source(page.get(end)).equals(source(first))) {
          end++;
        }
        List<Response> rows = page.subList(at, end);
        encoded.addAll(
            arrow(first, rows)
                .map(List::of)
                .orElseGet(() -> rows.stream().map(this::alone).toList()));
      } else {
        encoded.add(first);
      }
      at = end;
    }
    return encoded;
  }

  /** The client reads packed rows, but no column batches. */
  private Response alone(Response rows) {
    byte[] packed = PackedBytes.of(rows.getPackedRows());
    if (!ColumnBatch.isLayoutOf(packed)) {
      return rows;
    }
    return arrow(rows, List.of(rows))
        .orElseGet(
            () ->
                rows.toBuilder()
                    .setPackedRows(
                        PackedRows.newBuilder()
                            .setData(ByteString.copyFrom(FrameCodec.inRowLayout(packed))))
                    .build());
  }

  private Optional<Response> arrow(Response first, List<Response> rows) {
    Optional<Head> head = heads.computeIfAbsent(source(first), _ -> headOnEarlierPage.apply(first));
    long bytes = rows.stream().mapToLong(Response::getSerializedSize).sum();
    if (head.isEmpty() || bytes > BYTES_MAX) {
      return Optional.empty();
    }
    String task = first.getTask();
    // A buffer that is filled exactly is not copied again.
    ByteString.Output out = ByteString.newOutput((int) bytes);
    try {
      new RowPage.Result(task, first.getAttempt(), databaseOfTask.apply(task), head.get(), rows)
          .writeArrow(out, true);
    } catch (UnfitValueException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.of(
        first.toBuilder().setArrowRows(ArrowRows.newBuilder().setData(out.toByteString())).build());
  }

  private static Responses.Source source(Response response) {
    return new Responses.Source(response.getTask(), response.getAttempt());
  }
}
