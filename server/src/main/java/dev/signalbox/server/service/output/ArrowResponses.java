package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.ArrowRows;
import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.PackedRows;
import dev.signalbox.api.v1.Response;
import dev.signalbox.arrow.PackedBytes;
import dev.signalbox.arrow.UnfitValueException;
import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.FrameCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Replaces the rows of one page with Arrow streams, one for each sequence of adjacent rows. */
final class ArrowResponses {
  /**
   * The most row data to convert to one Arrow stream. Only an oversized row exceeds it. Such a row
   * is left unconverted, because memory is reserved for only one copy of it.
   */
  private static final int BYTES_MAX = 2 * 1024 * 1024;

  /** A smaller buffer is cheaper to copy than to refer to. */
  private static final int SHARED_BYTES_MIN = 1024;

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

  /** Clients cannot read the internal column layout, so it becomes Arrow or packed rows. */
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
    SharingOutput out = new SharingOutput(rows);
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

  /** Collects a stream that refers to the buffers of column batches, instead of copying them. */
  private static final class SharingOutput extends OutputStream {
    /** The arrays of the page's rows, which never change. Any other array may be reused. */
    private final Set<byte[]> shared = Collections.newSetFromMap(new IdentityHashMap<>());

    private final List<ByteString> parts = new ArrayList<>();
    private final ByteString.Output copied = ByteString.newOutput();

    SharingOutput(List<Response> rows) {
      for (Response each : rows) {
        shared.add(PackedBytes.of(each.getPackedRows()));
      }
    }

    @Override
    public void write(int value) {
      copied.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
      if (count >= SHARED_BYTES_MIN && shared.contains(bytes)) {
        endCopy();
        parts.add(UnsafeByteOperations.unsafeWrap(bytes, offset, count));
      } else {
        copied.write(bytes, offset, count);
      }
    }

    ByteString toByteString() {
      endCopy();
      return ByteString.copyFrom(parts);
    }

    private void endCopy() {
      if (copied.size() > 0) {
        parts.add(copied.toByteString());
        copied.reset();
      }
    }
  }

  private static Responses.Source source(Response response) {
    return new Responses.Source(response.getTask(), response.getAttempt());
  }
}
