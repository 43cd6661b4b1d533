package dev.signalbox.server.compat.sqlflow;

import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.core.token.Cursor.Count;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.SqlFlowJobIds;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;

/**
 * How far a client has fetched. It travels in two strings that the client only echoes: {@code
 * step_id} is the run's token, {@code step_phase} is all else.
 *
 * @param token after what was handed out
 * @param rows of the result that has begun and not ended: the client keeps them for its end
 * @param unsigned columns of that result whose numbers are unsigned, by index
 * @param report what the program has said of its failure so far; it is told when the run has ended
 * @param results what the client has had, in case the pods are adopted
 * @param picture whether the next row is a picture
 */
record FetchState(
    String token, long rows, BitSet unsigned, String report, Count results, boolean picture) {
  private static final int PARTS = 5;
  private static final String PICTURE = "p";

  /** With the job alone, a client begins. */
  static FetchState of(FetchRequest request) {
    if (request.getStepId().isEmpty()) {
      return new FetchState(
          SqlFlowJobIds.runToken(request.getJob().getId()), 0, new BitSet(), "", Count.ZERO, false);
    }
    boolean picture = request.getStepPhase().startsWith(PICTURE);
    String phase = request.getStepPhase().substring(picture ? PICTURE.length() : 0);
    // An older server has not written the last two.
    String[] parts = (phase + ".0.0").split("\\.", -1);
    try {
      if (parts.length == PARTS || parts.length == PARTS + 2) {
        return new FetchState(
            request.getStepId(),
            Math.max(0, Long.parseLong(parts[0])),
            BitSet.valueOf(bytes(parts[1])),
            new String(bytes(parts[2]), StandardCharsets.UTF_8),
            new Count(Math.max(0, Long.parseLong(parts[3])), Math.max(0, Long.parseLong(parts[4]))),
            picture);
      }
    } catch (IllegalArgumentException e) {
      // As if it had other parts.
    }
    throw ApiErrors.badToken();
  }

  /** What the client is to send next. */
  FetchRequest next(FetchRequest last) {
    String phase =
        (picture ? PICTURE : "")
            + rows
            + "."
            + text(unsigned.toByteArray())
            + "."
            + text(report.getBytes(StandardCharsets.UTF_8))
            + "."
            + results.total()
            + "."
            + results.repeated();
    return FetchRequest.newBuilder()
        .setJob(last.getJob())
        .setStepId(token)
        .setStepPhase(phase)
        .build();
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] bytes(String text) {
    return Base64.getUrlDecoder().decode(text);
  }
}
