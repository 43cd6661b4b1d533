package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.FetchResponse;

/** The view for quiet mode, which shows nothing. Failures are reported after the run ends. */
public final class SilentView implements FollowView {
  @Override
  public void page(FetchResponse page) {}

  @Override
  public void notice(String text) {}

  @Override
  public void close() {}
}
