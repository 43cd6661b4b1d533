package dev.signalbox.core.alert;

import dev.signalbox.core.collect.ByName;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All jobs' series of failures and warnings. {@code untold} has those that owe an alert. */
public record Streaks(ByName<Failing> byName, ByName<Failing> untold) {
  static final Streaks NONE = new Streaks(ByName.empty(), ByName.empty());

  public @Nullable Failing get(String job, String group) {
    return byName.get(Failing.name(job, group));
  }

  /** The job's series whose groups start with the prefix. */
  public Stream<Failing> of(String job, String prefix) {
    return byName.between(Failing.name(job, prefix), job + "\n" + prefix + Character.MAX_VALUE);
  }

  public Optional<Failing> firstUntold() {
    return untold.values().findFirst();
  }

  public Streaks with(Failing streak) {
    Streaks others = without(streak);
    return new Streaks(
        others.byName.with(streak.name(), streak),
        streak.untold() > 0 ? others.untold.with(streak.dueName(), streak) : others.untold);
  }

  private Streaks without(Failing streak) {
    Failing old = byName.get(streak.name());
    return old == null
        ? this
        : new Streaks(byName.with(old.name(), null), untold.with(old.dueName(), null));
  }

  public Streaks without(Collection<Failing> ended) {
    Streaks rest = this;
    for (Failing streak : ended) {
      rest = rest.without(streak);
    }
    return rest;
  }
}
