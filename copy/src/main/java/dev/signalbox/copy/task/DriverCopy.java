package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.table.DriverLoad;
import dev.signalbox.copy.table.InputGuards;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies a task's windows, deletes and checks to a target behind a drop-in driver. Its rows are
 * published in one step, so they are examined while they are still staged.
 */
record DriverCopy(Session session, DriverLoad load, LoadPolicy policy) {
  private CopySpec spec() {
    return policy.order().spec();
  }

  void stage(RowSource rows) throws SQLException, IOException {
    rows.complete();
    if (!load.exists()) {
      InputGuards.requireInitialState(session, policy.order()).ifPresent(session::log);
    } else if (rows.columns(Product.OTHER, false).stream()
        .allMatch(column -> TargetColumn.find(load.existing(), column.name()).isEmpty())) {
      InputGuards.requireConsent(session, policy.order(), rows).ifPresent(session::log);
    }
    if (load.exists()
        && InputGuards.expectsRows(policy.order())
        && !new Catalog(session).hasRows(load.target())) {
      session.log(InputGuards.EMPTY_TABLE);
    }
    load.stage(rows);
  }

  Map<String, String> publish(RowSource rows, Map<String, String> outputs)
      throws SQLException, IOException {
    String deleted = spec().mode() == Mode.WINDOW ? window(rows) : "";
    boolean complete = load.exists();
    Optional<LoadPolicy.SourceKeys> sourceKeys = policy.sourceKeys();
    if (sourceKeys.isPresent() && load.exists()) {
      String keys = session.quote(load.stageOther(sourceKeys.get().rows()));
      deleted = lacks(keys, "k", session.quote(load.target().table()));
      complete =
          count(
                  keys + " k",
                  lacks(session.quote(load.target()), "t", "k")
                      + " and "
                      + lacks(staged(), "s", "k"))
              == 0;
    }
    if (load.isStaged() && load.exists() && spec().mode() == Mode.MERGE) {
      String absent = deleted.isEmpty() ? "" : session.quote(load.target()) + " where " + deleted;
      policy.beforeMerge(
          session,
          new LoadPolicy.Merged(
              load.target(), load.existing(), load.staged(), load.stagedColumns(), absent));
    } else if (load.exists() && spec().mode() == Mode.REPLACE) {
      policy.beforeReplace(session, load.target());
    }
    if (load.isStaged()) {
      policy.verify(session, load.target(), Optional.of(content(deleted)), complete);
    } else if (!policy.order().settings().checks().isEmpty()) {
      session.log(
          WarningCode.COPY_NO_STAGING.prefix()
              + "without a staging table, the checks run only after the copy.");
    }
    session.requireNoWarning(List.of());
    Map<String, String> published = load.publish(outputs, deleted);
    // An earlier attempt's outputs mean that it has appended other files than this one has read.
    if (published.equals(outputs)) {
      policy.record(session, load.target());
    }
    return published;
  }

  private String staged() {
    return session.quote(load.staged());
  }

  private long count(String from, String condition) throws SQLException {
    return Long.parseLong(session.string("select count(*) from " + from + " where " + condition));
  }

  private String window(RowSource rows) throws SQLException, IOException {
    TargetColumn column =
        TargetColumn.find(load.stagedColumns(), spec().column())
            .orElseThrow(
                () ->
                    CopyErrors.invalid(
                        "the result has no column " + Quoting.quote(spec().column())));
    SourceColumn source =
        rows.columns(Product.OTHER, true).get(load.stagedColumns().indexOf(column));
    String condition = policy.window(source, column).condition(session, column, true);
    policy.window().requireAll(rows.count(), count(staged(), condition), spec().column());
    if (spec().keys().isEmpty()) {
      return condition;
    }
    // A row with one of the new keys has moved here from another window.
    String known =
        "exists (select 1 from %s s where %s)"
            .formatted(staged(), sameKeys("s", session.quote(load.target().table())));
    if (load.exists()) {
      policy.beforeMove(
          session,
          column,
          "%s where not (%s) and %s".formatted(session.quote(load.target()), condition, known));
    }
    return "(%s or %s)".formatted(condition, known);
  }

  /** The condition that {@code table} has no row with the keys of the outer row. */
  private String lacks(String table, String alias, String outer) {
    return "not exists (select 1 from %s %s where %s)"
        .formatted(table, alias, sameKeys(alias, outer));
  }

  private String sameKeys(String one, String other) {
    return TargetColumn.match(spec().keys(), load.stagedColumns()).stream()
        .map(key -> "%2$s.%1$s = %3$s.%1$s".formatted(session.quote(key.name()), one, other))
        .collect(Collectors.joining(" and "));
  }

  /** A query for the rows that the target will have. */
  private String content(String deleted) throws SQLException {
    if (!load.exists() || spec().mode() == Mode.REPLACE) {
      return "select * from " + staged();
    }
    boolean merges = spec().mode() == Mode.MERGE;
    String target = load.qualifiedTarget();
    String alias = session.quote(load.target().table());
    List<String> old = TargetColumn.names(load.existing());
    StringJoiner fresh = new StringJoiner(", ");
    StringJoiner kept = new StringJoiner(", ");
    for (String name : Stream.concat(old.stream(), load.columns().stream()).distinct().toList()) {
      String column = session.quote(name);
      fresh.add(
          (load.columns().contains(name) ? "s." + column : merges ? "t." + column : "null")
              + " as "
              + column);
      kept.add(old.contains(name) ? column : "null");
    }
    return "select %s from %s s%s union all select %s from %s %s where %s and %s"
        .formatted(
            fresh,
            staged(),
            merges ? " left join " + target + " t on " + sameKeys("t", "s") : "",
            kept,
            target,
            alias,
            deleted.isEmpty() ? "1 = 1" : "case when " + deleted + " then 0 else 1 end = 1",
            merges ? lacks(staged(), "s", alias) : "1 = 1");
  }
}
