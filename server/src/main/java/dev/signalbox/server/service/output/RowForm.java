package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.FetchRequest;

/** The row encodings that a client accepts. Each constant implies the earlier ones. */
public enum RowForm {
  MESSAGES,
  PACKED,
  COLUMN_BATCHES;

  static RowForm of(FetchRequest request) {
    return !request.getPackedRows()
        ? MESSAGES
        : request.getColumnBatches() ? COLUMN_BATCHES : PACKED;
  }
}
