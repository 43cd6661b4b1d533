package dev.signalbox.sql.child;

/** What {@link DatabaseContract} checks, unless a database declares that it lacks it. */
enum Capability {
  VALUES("typed values"),
  PARAMETERS("parameters"),
  STREAMING("streamed results"),
  CANCELLATION("cancellation"),
  SQLSTATE("errors with SQLSTATE"),
  ROW_COUNTS("count of inserted rows"),
  SESSION("session state between statements"),
  TRANSACTIONS("transactions"),
  OPEN_TRANSACTION_NOTICE("notice of an open transaction");

  final String label;

  Capability(String label) {
    this.label = label;
  }
}
