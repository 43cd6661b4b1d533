package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.ListTasksResponse;
import dev.signalbox.api.v1.Task;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskOutcomes;
import dev.signalbox.server.service.common.RunMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Divides the matching tasks of a run into pages. A position is an index into {@code matching}. */
final class TaskPages {
  private static final int PAGE_BYTES_MAX = 1 << 20;

  private final Run run;
  private final List<Task> children;
  private final int[] matching;
  private final int size;
  private final BitSet upstreamFailed;

  /**
   * {@code matching} has ascending task indexes; children start at {@link Bounds#RUN_TASKS_MAX}.
   */
  TaskPages(Run run, List<Task> children, int[] matching, int size) {
    this.run = run;
    this.children = children;
    this.matching = matching;
    this.size = size;
    upstreamFailed = TaskOutcomes.upstreamFailed(run);
  }

  ListTasksResponse.Builder startingAt(int index) {
    return page((int) Arrays.stream(matching).filter(each -> each < index).count());
  }

  /** The page that contains the named task, or else the first page. */
  ListTasksResponse.Builder containing(String name) {
    return page(
        IntStream.range(0, matching.length)
            .filter(at -> name(matching[at]).equals(name))
            .map(this::pageStart)
            .findFirst()
            .orElse(0));
  }

  private ListTasksResponse.Builder page(int start) {
    var page =
        ListTasksResponse.newBuilder()
            .setTotal(matching.length)
            .setOffset(start)
            .addAllTasks(tasks(start));
    int end = start + page.getTasksCount();
    if (end < matching.length) {
      page.setNextPageToken(Integer.toString(matching[end]));
    }
    if (start > 0) {
      page.setPreviousPageToken(Integer.toString(matching[pageStart(start - 1)]));
    }
    return page;
  }

  /** Pages start at multiples of the page size, and wherever the byte limit ends one early. */
  private int pageStart(int position) {
    int start = position - position % size;
    for (int next = start; next <= position; next += tasks(next).size()) {
      start = next;
    }
    return start;
  }

  private List<Task> tasks(int start) {
    List<Task> tasks = new ArrayList<>();
    int bytes = 0;
    for (int at = start;
        at < matching.length && tasks.size() < size && bytes <= PAGE_BYTES_MAX;
        at++) {
      tasks.add(task(matching[at]));
      bytes += tasks.getLast().getSerializedSize();
    }
    return tasks;
  }

  private String name(int index) {
    return index >= Bounds.RUN_TASKS_MAX ? task(index).getName() : run.taskSpec(index).name();
  }

  private Task task(int index) {
    return index >= Bounds.RUN_TASKS_MAX
        ? children.get(index - Bounds.RUN_TASKS_MAX)
        : RunMessages.task(run, index, Integer.MAX_VALUE)
            .setUpstreamFailed(upstreamFailed.get(index))
            .build();
  }
}
