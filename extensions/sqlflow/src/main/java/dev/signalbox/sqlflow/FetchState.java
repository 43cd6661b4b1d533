package dev.signalbox.sqlflow;

import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.core.token.Cursor.Count;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.SqlFlowJobIds;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;

/**
 * A client's fetch position. The client echoes it in two strings: {@code step_id} holds the run's
 * token, and {@code step_phase} the other fields.
 *
 * @param token the position after the output sent so far
 * @param rows the row count of the unfinished result, which the client buffers until it ends
 * @param unsigned the indexes of that result's unsigned columns
 * @param report the program's error output so far, which is sent when the run ends
 * @param results how much of the results the client has received, to avoid duplicates if a new
 *     attempt takes over the task's running Kubernetes pods
 * @param picture whether the next row holds an SVG image instead of data
 */
record FetchState(
    String token, long rows, BitSet unsigned, String report, Count results, boolean picture) {
  private static final int PARTS = 5;
  private static final String PICTURE = "p";

  /** Decodes the state. A request without a step id is the client's first fetch. */
  static FetchState of(FetchRequest request) {
    if (request.getStepId().isEmpty()) {
      return new FetchState(
          SqlFlowJobIds.runToken(request.getJob().getId()), 0, new BitSet(), "", Count.ZERO, false);
    }
    boolean picture = request.getStepPhase().startsWith(PICTURE);
    String phase = request.getStepPhase().substring(picture ? PICTURE.length() : 0);
    // Older servers omit the last two fields, so defaults are appended.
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
      // Reported below as a bad token.
    }
    throw ApiErrors.badToken();
  }

  /** Builds the request that the client must send next. */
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
