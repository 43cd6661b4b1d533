package dev.signalbox.cli.follow;

import java.util.List;

/** Results that pass through a filter. A subclass overrides what it does not pass on unchanged. */
abstract class ResultFilter implements Results {
  final Results results;

  ResultFilter(Results results) {
    this.results = results;
  }

  @Override
  public List<String> unsaid() {
    return results.unsaid();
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
