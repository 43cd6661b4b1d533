package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Checks that a table can be written as the job asks. */
record TargetChecks(Session session, CopySpec spec, TableName target) {
  /** Returns a warning, if the table may not keep all rows. */
  Optional<String> check(boolean lacksSchema) throws SQLException {
    Catalog catalog = new Catalog(session);
    // In the other products, and in longer names, a whole database may be missing.
    boolean creates =
        (session.product() == Product.POSTGRES || session.product() == Product.DUCKDB)
            && spec.table().matches("[^.]+\\.[^.]+");
    if (lacksSchema && !creates) {
      throw CopyErrors.invalid(
          "the schema %s does not exist in the data source"
              .formatted(Quoting.quote(String.join(".", target.qualifier()))));
    }
    if (catalog.isOtherObject(target) || catalog.columns(target).contains(Catalog.MODEL_COLUMN)) {
      throw CopyErrors.invalid("it is a view, a model or another object, and not a table");
    }
    if (spec.atomic() && !catalog.canRollBack(target)) {
      throw CopyErrors.notAtomic("the table's storage engine has no transactions");
    }
    List<String> children = spec.mode() == Mode.REPLACE ? catalog.cascadesTo(target) : List.of();
    if (!children.isEmpty()) {
      throw CopyErrors.invalid(
          "replacing its rows would change those of "
              + children.getFirst()
              + " through a foreign key; use \"mode: merge\"");
    }
    return checkSideEffects(catalog);
  }

  private Optional<String> checkSideEffects(Catalog catalog) throws SQLException {
    if (session.product() == Product.POSTGRES && spec.mode() == Mode.REPLACE) {
      String heir =
          session.string(
              "select relname::text from pg_inherits join pg_class c on c.oid = inhrelid where inhparent = to_regclass(?) and not relispartition",
              session.quote(target));
      if (!heir.isEmpty()) {
        throw CopyErrors.invalid(
            "replacing its rows would empty "
                + heir
                + ", which inherits from it; use \"mode: merge\"");
      }
    }
    if (session.product() == Product.SQLITE
        && catalog.comment(target).matches("(?is).*\\bon\\s+conflict\\s+(ignore|replace)\\b.*")) {
      return Optional.of(
          WarningCode.COPY_ON_CONFLICT.prefix()
              + "the table's ON CONFLICT clause applies, so it may keep fewer rows than were copied.");
    }
    return Optional.empty();
  }
}
