package dev.signalbox.worker.supervisor;

import dev.signalbox.worker.output.OutputFile;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.ProcessKiller;
import dev.signalbox.worker.posix.ProcessKiller.Family;
import dev.signalbox.worker.posix.ProcessTable;
import dev.signalbox.worker.posix.ProcessTable.Proc;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The processes that an attempt still has after its main process has exited.
 *
 * <p>A filter, which reads its standard input from a pipe, has the most time to finish. Other
 * processes are killed earlier, because they may hold that pipe open. Detached daemons alone do not
 * delay the end.
 */
final class Leftovers {
  private static final long BACKGROUND_NS = 2_000_000_000L;
  private static final long FILTER_NS = 30_000_000_000L;
  private static final int NAMES_MAX = 10;

  private final Family family;
  private final ProcessKiller killer;
  private final ProcessTable table;

  /** The pids that have read stdin from a pipe, which they may close before finishing. */
  private final Set<Integer> filters = new HashSet<>();

  private final SortedMap<Integer, String> killed = new TreeMap<>();
  private long sinceNs;
  private boolean over;

  Leftovers(Family family, ProcessKiller killer, long nowNs) {
    this.family = family;
    this.killer = killer;
    table = killer.table();
    sinceNs = nowNs;
  }

  /**
   * Whether to keep waiting. If not, the caller must kill all of the attempt's processes.
   *
   * @param drained no process has the attempt's stdout or stderr open
   * @param blocked the disk is full, so writers cannot finish and their timeout restarts
   */
  boolean await(long nowNs, boolean drained, boolean blocked) {
    if (over) {
      return false;
    }
    if (blocked) {
      sinceNs = nowNs;
    }
    List<Proc> orphans = killer.orphansOf(family);
    orphans.stream().map(Proc::pid).filter(table::readsPipe).forEach(filters::add);
    long filtering = orphans.stream().filter(orphan -> filters.contains(orphan.pid())).count();
    long waitedNs = nowNs - sinceNs;
    // Keep waiting while the output pipes are open or a process remains in the task's session. Also
    // wait if an orphan has just exited, because ProcessKiller may not have found its children yet.
    boolean attached =
        !drained || orphans.stream().anyMatch(proc -> !proc.alive() || inSession(proc));
    if (!attached || waitedNs >= (filtering > 0 ? FILTER_NS : BACKGROUND_NS)) {
      giveUp();
    } else if (waitedNs >= BACKGROUND_NS && filtering < orphans.size()) {
      killAllButFilters();
    }
    return !over;
  }

  private boolean inSession(Proc proc) {
    return proc.session() == family.leader;
  }

  /** Stops waiting, and records the processes that the caller is about to kill. */
  void giveUp() {
    if (!over) {
      over = true;
      killer.membersOf(family).forEach(this::record);
    }
  }

  private void killAllButFilters() {
    List<Proc> members = killer.membersOf(family);
    Map<Integer, Integer> parents = new HashMap<>();
    members.forEach(proc -> parents.put(proc.pid(), proc.parent()));
    for (Proc proc : members) {
      int top = proc.pid();
      for (int depth = 0; depth < members.size(); depth++) {
        int parent = parents.getOrDefault(top, 0);
        if (!parents.containsKey(parent)) {
          break;
        }
        top = parent;
      }
      if (!filters.contains(top)) {
        record(proc);
        table.signal(proc, Libc.SIGKILL);
      }
    }
  }

  private void record(Proc proc) {
    killed.put(proc.pid(), proc.name());
  }

  /** Names the killed processes in the output. Their arguments may be secret and are left out. */
  void report(OutputFile file) {
    if (killed.isEmpty()) {
      return;
    }
    String names =
        killed.entrySet().stream()
            .limit(NAMES_MAX)
            .map(each -> each.getValue().replaceAll("[^ -~]", "?") + " (pid " + each.getKey() + ")")
            .collect(Collectors.joining(", "));
    file.appendNotice(
        "killed "
            + killed.size()
            + (killed.size() == 1 ? " background process" : " background processes")
            + " still running after the task exited: "
            + names
            + (killed.size() > NAMES_MAX ? ", …" : "")
            + ". To let a command finish, \"wait\" for it in the script.",
        0);
  }
}
