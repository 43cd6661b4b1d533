package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.schedule.BackfillOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a job's dataset trigger.
 *
 * @param name the job's
 * @param pending in the order of arrival
 * @param started its live runs, and the latest unsuccessful ones whose windows have not succeeded
 *     since
 * @param due whether it may be able to start a run
 * @param notice why an update was last ignored or dropped; may be empty
 */
public record Inbox(
    String name, List<Pending> pending, List<Started> started, boolean due, String notice)
    implements DatasetRecord {
  static final int KIND = 2;

  /** Beyond it the oldest is dropped, with an alert. It holds two backfills of the largest size. */
  public static final int PENDING_MAX = 2 * BackfillOrder.TICKS_MAX;

  private static final int FAILED_MAX = 100;

  /** A run that the trigger has started. */
  public record Started(long run, @Nullable DataWindow window, boolean failed) {}

  public Inbox {
    pending = List.copyOf(pending);
    started = List.copyOf(started);
  }

  static Inbox empty(String job) {
    return new Inbox(job, List.of(), List.of(), false, "");
  }

  public List<Started> live() {
    return started.stream().filter(run -> !run.failed()).toList();
  }

  Inbox named(String job) {
    return new Inbox(job, pending, started, due, notice);
  }

  public Inbox withDue(boolean now) {
    return new Inbox(name, pending, started, now && !pending.isEmpty(), notice);
  }

  public Inbox withNotice(String text) {
    return new Inbox(name, pending, started, due, text);
  }

  public Inbox without(Predicate<Pending> removed) {
    return new Inbox(name, pending.stream().filter(removed.negate()).toList(), started, due, notice)
        .withDue(true);
  }

  public Inbox with(Pending next) {
    List<Pending> all = new ArrayList<>(pending);
    add(all, next);
    return new Inbox(name, all, started, true, notice);
  }

  private static void add(List<Pending> all, Pending next) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).mergesWith(next)) {
        all.set(i, all.get(i).merge(next));
        return;
      }
    }
    all.add(next);
  }

  /** After a change of the job: without the datasets and windows that it no longer uses. */
  public Inbox fittedTo(JobDatasets keys) {
    List<String> datasets = keys.trigger().datasets();
    Inbox used = without(each -> !datasets.contains(each.dataset()));
    if (keys.byWindow()) {
      return used;
    }
    List<Pending> merged = new ArrayList<>();
    used.pending.forEach(
        each ->
            add(
                merged,
                new Pending(each.dataset(), null, each.updates(), each.count(), each.causes())));
    return new Inbox(name, merged, started, used.due, notice);
  }

  public Inbox afterStart(Match match, long run) {
    return new Inbox(
            name,
            pending,
            Stream.concat(started.stream(), Stream.of(new Started(run, match.window(), false)))
                .toList(),
            due,
            notice)
        .without(match::consumes);
  }

  /** Any run of the job has ended, with this window. */
  public Inbox afterEnd(long run, @Nullable DataWindow window, boolean succeeded) {
    List<Started> rest = new ArrayList<>(started);
    boolean own = rest.removeIf(each -> each.run() == run);
    if (own || succeeded) {
      rest.removeIf(each -> each.failed() && Objects.equals(each.window(), window));
    }
    if (own && !succeeded) {
      rest.add(new Started(run, window, true));
    }
    List<Started> failed = rest.stream().filter(Started::failed).toList();
    if (failed.size() > FAILED_MAX) {
      rest.remove(failed.getFirst());
    }
    return new Inbox(name, pending, rest, due, notice).withDue(true);
  }

  @Override
  public void write(ByteWriter out) {
    out.u8(KIND).string(name).list(pending, Pending::write);
    out.list(
        started,
        (each, to) -> {
          DataWindow.write(each.window(), to.varint(each.run()));
          to.bool(each.failed());
        });
    out.bool(due).string(notice);
  }

  static Inbox read(ByteReader in) {
    return new Inbox(
        in.string(),
        in.list(Pending::read),
        in.list(
            from -> new Started(from.varint(), DataWindow.read(from).orElse(null), from.bool())),
        in.bool(),
        in.string());
  }
}
