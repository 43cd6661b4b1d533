package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.ExistingTable;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Updates and adds rows by their keys. Unlike an upsert, it needs no unique index. */
final class Merge {
  /** A SQLite expression for a timestamp's zone offset. {@code #} stands for the column. */
  private static final String OFFSET = "ltrim(substr(#, 20), '.0123456789')";

  /** Normalizes a timestamp's spelling. SQLite's own functions would round the fraction. */
  private static final String TIME =
      "coalesce(datetime(substr(#, 1, 19) || %1$s) || rtrim(rtrim(replace(substr(#, 20), %1$s, ''), '0'), '.'), #)"
          .formatted(OFFSET);

  private static final String UUID = "lower(replace(#, '-', ''))";

  /** Compares keys as text, because an untyped column may hold a number or its text. */
  private static final String DIGITS = "cast(# as text)";

  private final Session session;
  private final CopyOrder order;
  private final TableName target;
  private final String table;
  private final TableName staged;
  private final String rows;
  private final List<String> keys;
  private final List<String> others;

  /** The column with the time of each row's file, if the load has one. */
  private final List<String> fileTime;

  /** Whether the rows are those of one file, which is the last to have arrived. */
  private final boolean inTurn;

  /** Normalizing expressions by key column: SQLite tells spellings of one value apart. */
  private final Map<String, String> normalForms = new LinkedHashMap<>();

  /** {@code types} has each column's type in the source, and then in the table. */
  Merge(
      Session session,
      TableName target,
      TableName staged,
      Map<String, List<TypeId>> types,
      CopyOrder order) {
    CopySpec spec = order.spec();
    Set<String> columns = types.keySet();
    this.session = session;
    this.order = order;
    this.target = target;
    this.table = session.quote(target);
    this.staged = staged;
    this.rows = session.quote(staged);
    Predicate<String> isKey = name -> spec.keys().stream().anyMatch(name::equalsIgnoreCase);
    this.keys = columns.stream().filter(isKey).toList();
    this.others = columns.stream().filter(isKey.negate()).toList();
    KnownFiles known = KnownFiles.in(order.target(), Map.of(), "");
    this.inTurn =
        known.inTurn()
            && !known.resumes()
            && !known.trigger().version().isEmpty()
            && spec.load().equals(known.trigger().location());
    this.fileTime =
        others.stream()
            .filter(order.format().keys().get(Name.TIME_COLUMN)::equalsIgnoreCase)
            .toList();
    for (String key : session.product() == Product.SQLITE ? keys : List.<String>of()) {
      List<TypeId> both = types.getOrDefault(key, List.of());
      if (both.contains(TypeId.TIMESTAMP)
          || both.contains(TypeId.TIMESTAMPTZ)
          || both.contains(TypeId.DATE)) {
        normalForms.put(key, TIME);
      } else if (both.contains(TypeId.UUID)) {
        normalForms.put(key, UUID);
      } else if (both.getLast() == TypeId.ANY
          && (both.contains(TypeId.BIGINT) || both.contains(TypeId.DECIMAL))) {
        normalForms.put(key, DIGITS);
      }
    }
  }

  /**
   * Updates the target's matching rows, and returns the JOIN and WHERE clauses that select the new
   * rows from the staging table, aliased {@code s}. Empty if there are known to be none.
   */
  Optional<String> update(Collection<String> notes) throws SQLException, IOException {
    if (session.product() == Product.POSTGRES) {
      session.execute("analyze " + rows);
    }
    for (String key : normalForms.keySet()) {
      respell(key);
    }
    long older = fileTime.isEmpty() ? 0 : removeOlderThanOthers();
    requireDistinctKeys();
    long overtaken = fileTime.isEmpty() ? 0 : removeOlderThan(table, fileTime("t."));
    older += overtaken;
    if (overtaken > 0 && inTurn) {
      notes.add(
          WarningCode.LOAD_OLDER_FILE.prefix()
              + "the file has an earlier time than one that arrived before it, so rows are left out: "
              + overtaken
              + ".");
    }
    if (inTurn && !fileTime.isEmpty() && hasTies()) {
      notes.add(
          WarningCode.LOAD_OLDER_FILE.prefix()
              + "an earlier file with the same time has some of these keys, so it is unknown which is the correction.");
    }
    if (older > 0) {
      notes.add("Left out the rows for whose keys a newer file has a row: " + older + ".");
    }
    String matches = each(keys, "t.# = s.#", " and ");
    assign(matches, omittedColumns(matches, notes));
    String clauses =
        " left join %s t on %s where t.%s is null"
            .formatted(table, matches, session.quote(keys.getFirst()));
    // MySQL rejects an INSERT that omits a required column, even if there are no new rows.
    boolean needless =
        session.product() == Product.MYSQL
            && session
                .string("select exists (select 1 from " + rows + " s" + clauses + ")")
                .equals("0");
    return needless ? Optional.empty() : Optional.of(clauses);
  }

  private void assign(String matches, List<String> cleared) throws SQLException {
    if (!others.isEmpty() || !cleared.isEmpty()) {
      String own = session.product() == Product.MYSQL ? "t.#" : "#";
      String assignments =
          each(others, own + " = s.#", ", ")
              + (others.isEmpty() || cleared.isEmpty() ? "" : ", ")
              + each(cleared, own + " = null", ", ");
      session.execute(
          session.product() == Product.MYSQL
              ? "update %s t join %s s on %s set %s".formatted(table, rows, matches, assignments)
              : "update %s as t set %s from %s s where %s"
                  .formatted(table, assignments, rows, matches));
    }
  }

  /**
   * The columns to clear, because the input lacks them. A JSON input may omit its nulls or be meant
   * as a patch, so it gets a warning unless the job says which.
   */
  private List<String> omittedColumns(String matches, Collection<String> notes)
      throws SQLException {
    String choice = order.settings().options().keys().get(Name.OMITTED);
    if (choice.equals("keep") && order.kind().filter(FileKind::isJson).isPresent()) {
      warnOfClearedValues(matches, notes);
    }
    if (choice.equals("keep")
        || (choice.isEmpty() && order.kind().filter(FileKind::isJson).isEmpty())) {
      return List.of();
    }
    List<String> omitted = new ArrayList<>(new Catalog(session).columns(target));
    omitted.removeIf(
        name -> Stream.concat(keys.stream(), others.stream()).anyMatch(name::equalsIgnoreCase));
    if (omitted.isEmpty()) {
      return omitted;
    }
    List<String> own = ExistingTable.defaulted(session, target, false);
    for (String name : List.copyOf(omitted)) {
      String filled =
          "select count(*) from %s s join %s t on %s where t.%s is not null"
              .formatted(rows, table, matches, session.quote(name));
      if (own.contains(name) || session.string(filled).equals("0")) {
        omitted.remove(name);
      } else if (choice.isEmpty()) {
        notes.add(
            WarningCode.COPY_OMITTED_FIELD.prefix()
                + "no item has the field %s, so the matching rows keep its old values; set \"omitted\" in \"into\" to clear or keep."
                    .formatted(Quoting.quote(name)));
      }
    }
    return choice.isEmpty() ? List.of() : omitted;
  }

  /** A staged NULL does not show whether its item had a null, or lacked the field. */
  private void warnOfClearedValues(String matches, Collection<String> notes) throws SQLException {
    String cleared = each(others, "(s.# is null and t.# is not null)", " or ");
    if (!others.isEmpty()
        && !session
            .string(
                "select count(*) from %s s join %s t on %s where %s"
                    .formatted(rows, table, matches, cleared))
            .equals("0")) {
      notes.add(
          WarningCode.COPY_OMITTED_FIELD.prefix()
              + "values are cleared, because their items have null or lack a field that others have; \"omitted: keep\" keeps only fields that no item has.");
    }
  }

  private String fileTime(String alias) {
    String column = alias + session.quote(fileTime.getFirst());
    return session.product() == Product.SQLITE ? "julianday(" + column + ")" : column;
  }

  private boolean hasTies() throws SQLException {
    String same =
        each(keys, "t.# = s.#", " and ") + " and " + fileTime("t.") + " = " + fileTime("s.");
    return !session
        .string("select count(*) from %s s join %s t on %s".formatted(rows, table, same))
        .equals("0");
  }

  /** Leaves only the rows of each key's newest file in the staging table. */
  private long removeOlderThanOthers() throws SQLException {
    String newest =
        "select %1$s, max(%2$s) as _signalbox_time from %3$s group by %1$s having count(*) > 1"
            .formatted(session.quote(keys, ", "), fileTime(""), rows);
    if (session.product() != Product.MYSQL) {
      return removeOlderThan("(" + newest + ")", "t._signalbox_time");
    }
    // MySQL cannot name a temporary table twice in one statement.
    String copy = session.quote(staged.sibling("_signalbox_newest"));
    session.execute("drop temporary table if exists " + copy);
    session.execute(
        "create temporary table "
            + copy
            + session.requiredKey().map(" (%s)"::formatted).orElse("")
            + " as "
            + newest);
    return removeOlderThan(copy, "t._signalbox_time");
  }

  /** Deletes the staged rows whose key has a later time in {@code newer}, aliased {@code t}. */
  private long removeOlderThan(String newer, String time) throws SQLException {
    String older = each(keys, "t.# = s.#", " and ") + " and " + time + " > " + fileTime("s.");
    return session.change(
        switch (session.product()) {
          case MYSQL -> "delete s from %s s join %s t on %s".formatted(rows, newer, older);
          case SQLITE ->
              "delete from %1$s where rowid in (select s.rowid from %1$s s join %2$s t on %3$s)"
                  .formatted(rows, newer, older);
          case DUCKDB, POSTGRES, OTHER ->
              "delete from %s s using %s t where %s".formatted(rows, newer, older);
        });
  }

  private String normal(String alias, String key) {
    return normalForms.getOrDefault(key, "#").replace("#", alias + session.quote(key));
  }

  /** Rewrites staged keys without an exact match to the target table's format of that value. */
  private void respell(String key) throws SQLException {
    String index = session.quote(staged.sibling("_signalbox_spelling"));
    session.execute(
        "create index %s on %s (%s)"
            .formatted(index, session.quote(staged.table()), normal("", key)));
    String same =
        keys.stream()
            .map(each -> normal("t.", each) + " = " + normal("s.", each))
            .collect(Collectors.joining(" and "));
    session.execute(
        """
        update %1$s as s set %3$s = found.k from (
          select s.rowid r, min(t.%3$s) k from %2$s t cross join %1$s s on %4$s
          where %5$d or typeof(t.%3$s) = 'text' and typeof(s.%3$s) = 'text'
          group by s.rowid having not max(t.%3$s = s.%3$s)
        ) found where s.rowid = found.r
        """
            .formatted(
                rows,
                table,
                session.quote(key),
                same,
                DIGITS.equals(normalForms.get(key)) ? 1 : 0));
    session.execute("drop index " + index);
  }

  private void requireDistinctKeys() throws SQLException, IOException {
    String names = session.quote(keys, ", ");
    // SQLite's staging table lacks the target's collations. A UNION with the target adds them.
    String source =
        session.product() == Product.SQLITE
            ? "(select %1$s from %2$s where 0 union all select %1$s from %3$s)"
                .formatted(names, table, rows)
            : rows;
    session.query(
        "select %s from %s group by %s having count(*) > 1 or %s limit 1"
            .formatted(
                names,
                source,
                keys.stream().map(key -> normal("", key)).collect(Collectors.joining(", ")),
                each(keys, "# is null", " or ")),
        InputGuards::rejectFirstKey);
  }

  private String each(List<String> names, String template, String separator) {
    return names.stream()
        .map(name -> template.replace("#", session.quote(name)))
        .collect(Collectors.joining(separator));
  }
}
