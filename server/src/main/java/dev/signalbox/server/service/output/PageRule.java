package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.Response;

/** Which responses may share a page. Is shown each before it goes in; lives for one page. */
public interface PageRule {
  PageRule ALL = response -> true;

  /** Whether the response goes in; if not, the page ends before it. */
  boolean takes(Response response);

  /** Whether rows need their head in the page if the token that is read from does not locate it. */
  default boolean needsHeads() {
    return false;
  }

  /** What comes next is a row that is too long for the reader; it is not even read. */
  default void refuse(int rowBytes) {}
}
