package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.FetchRequest;

/** The forms in which a client accepts rows. Each includes those before it. */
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
