package dev.signalbox.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A file outside the cluster to which tasks append heartbeats. It records what really ran,
 * independently of the servers.
 */
public final class Witness {
  private final Path file;

  public Witness(Path file) {
    this.file = file;
  }

  /** One line of the file: an attempt's start, heartbeat or end. */
  private record Sign(String task, int attempt, String moment) {}

  /** A script that writes a heartbeat every 0.1 s, {@code tenths} times, and prints two lines. */
  public String script(int tenths) {
    return scriptWith("for i in $(seq " + tenths + ")");
  }

  /** Like {@link #script}, but runs until the file exists. */
  public String scriptUntil(Path gate) {
    return scriptWith("until [ -e " + gate + " ]");
  }

  private String scriptWith(String loop) {
    return """
    #!/bin/bash
    sign() { echo "$SIGNALBOX_RUN/$SIGNALBOX_TASK $SIGNALBOX_ATTEMPT_NUMBER $1" >> %s; }
    sign begins
    echo one
    %s; do sleep 0.1; sign lives; done
    echo two
    sign ends
    """
        .formatted(file, loop);
  }

  private List<Sign> signs() throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    // A task may be in the middle of writing the last line.
    String text = Files.readString(file);
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .map(line -> line.split(" ", -1))
        .map(parts -> new Sign(parts[0], Integer.parseInt(parts[1]), parts[2]))
        .toList();
  }

  public long begun() throws IOException {
    return signs().stream().filter(sign -> sign.moment().equals("begins")).count();
  }

  /**
   * Counts each task's attempts, by RUN/TASK.
   *
   * @throws AssertionError if a task's attempts overlapped, or none of them has ended
   */
  public Map<String, Integer> attempts() throws IOException {
    Map<String, List<Sign>> tasks = new TreeMap<>();
    signs().forEach(sign -> tasks.computeIfAbsent(sign.task(), t -> new ArrayList<>()).add(sign));
    Map<String, Integer> attempts = new TreeMap<>();
    tasks.forEach(
        (task, signs) -> {
          List<Integer> order = signs.stream().map(Sign::attempt).toList();
          assertThat(order).as("attempts of %s, one after the other", task).isSorted();
          assertThat(signs.getLast().moment()).as("the last of %s", task).isEqualTo("ends");
          attempts.put(task, (int) order.stream().distinct().count());
        });
    return attempts;
  }
}
