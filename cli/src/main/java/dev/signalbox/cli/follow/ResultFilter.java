package dev.signalbox.cli.follow;

import java.util.List;

/** Forwards results to a delegate. A subclass overrides the calls that it filters. */
abstract class ResultFilter implements Results {
  final Results results;

  ResultFilter(Results results) {
    this.results = results;
  }

  @Override
  public List<String> pendingLines() {
    return results.pendingLines();
  }

  @Override
  public void failed() {
    results.failed();
  }

  @Override
  public void page() {
    results.page();
  }

  @Override
  public void flush() {
    results.flush();
  }

  @Override
  public void taskSucceeded(String task) {
    results.taskSucceeded(task);
  }
}
