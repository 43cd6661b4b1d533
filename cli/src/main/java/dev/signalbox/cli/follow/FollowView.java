package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.FetchResponse;

/** Displays the pages that are fetched while following a run. */
public interface FollowView extends AutoCloseable {
  /** Shows the page's responses in order. */
  void page(FetchResponse page);

  /** Whether the view accepts rows in the faster packed encoding. */
  default boolean takesPackedRows() {
    return false;
  }

  /** Shows a message from the client itself, such as a lost connection. */
  void notice(String text);

  /** Leaves the terminal clean; nothing is shown after. */
  @Override
  void close();
}
