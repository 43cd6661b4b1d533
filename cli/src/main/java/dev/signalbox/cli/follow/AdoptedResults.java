package dev.signalbox.cli.follow;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.PackedRows;
import dev.signalbox.api.v1.Response;
import dev.signalbox.cli.rows.Rows;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.rows.output.FrameCodec;
import java.util.HashMap;
import java.util.Map;

/**
 * Skips duplicate results when an attempt takes over the previous attempt's running pods and
 * replays their output from the start.
 *
 * <p>Only needed for runs that were submitted to an earlier release, or before an upgrade was
 * finalized. For other runs, the server removes the duplicates.
 */
final class AdoptedResults extends ResultFilter {

  private final Map<String, Counts> tasks = new HashMap<>();

  /**
   * Counts a task's result items that were shown, and those still to skip when its output is
   * replayed. Each result header, row and statement end is one item.
   */
  private static final class Counts {
    long shown;
    long repeated;
    int adoptions;

    /** Consumes {@code count} items, and returns how many of them were already shown. */
    int known(int count) {
      int known = (int) Math.min(count, repeated);
      repeated -= known;
      shown += count - known;
      return known;
    }
  }

  AdoptedResults(Results results) {
    super(results);
  }

  private Counts counts(Response response) {
    return tasks.computeIfAbsent(response.getTask(), task -> new Counts());
  }

  private Response renumbered(Response response) {
    int adoptions = counts(response).adoptions;
    return adoptions == 0
        ? response
        : response.toBuilder().setAttempt(response.getAttempt() - adoptions).build();
  }

  @Override
  public void head(Response response) {
    if (counts(response).known(1) == 0) {
      results.head(renumbered(response));
    }
  }

  @Override
  public void rows(Response response) {
    int count = response.hasRow() ? 1 : FrameCodec.countRows(new ByteReader(Rows.packed(response)));
    int known = counts(response).known(count);
    if (known == 0) {
      results.rows(renumbered(response));
    } else if (known < count) {
      byte[] rest = FrameCodec.packRows(Rows.of(response).subList(known, count));
      results.rows(
          renumbered(response).toBuilder()
              .setPackedRows(PackedRows.newBuilder().setData(ByteString.copyFrom(rest)))
              .build());
    }
  }

  @Override
  public void end(Response response) {
    if (counts(response).known(1) == 0) {
      results.end(renumbered(response));
    }
  }

  @Override
  public void attempt(Response response) {
    Counts counts = counts(response);
    AttemptState state = AttemptState.valueOf(response.getStatus().getState());
    if (Adoption.isHandedOver(state, response.getStatus().getMessage())) {
      counts.repeated = counts.shown;
      counts.adoptions++;
      return;
    }
    if (state.terminal()) {
      counts.shown = 0;
      counts.repeated = 0;
    }
    results.attempt(renumbered(response));
  }
}
