package dev.signalbox.worker.session;

import dev.signalbox.core.run.ChildTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses subtasks, such as dbt models, from an attempt's log. A subtask's "needs" and "progress"
 * lines precede its status line.
 */
final class ChildLines {
  private static final int ITEMS_MAX = 5_000;

  private final List<String> needs = new ArrayList<>();
  private final List<String> progress = new ArrayList<>();

  Optional<ChildTask> read(String line, int attempt) {
    List<String> detail = ChildTask.detail(line);
    if (detail.size() > 2 && needs.size() + progress.size() < ITEMS_MAX) {
      switch (detail.get(1)) {
        case "needs" -> needs.addAll(detail.subList(2, detail.size()));
        case "progress" -> progress.addAll(detail.subList(2, detail.size()));
        default -> {}
      }
    }
    Optional<ChildTask> child =
        ChildTask.parse(line, attempt).map(each -> each.with(needs, progress));
    if (child.isPresent()) {
      needs.clear();
      progress.clear();
    }
    return child;
  }
}
