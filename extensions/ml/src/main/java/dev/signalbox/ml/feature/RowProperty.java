package dev.signalbox.ml.feature;

import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.Attributes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A column that describes each row and is not a feature: its weight or its time. */
public record RowProperty(String column, int position) {
  /** The column that an attribute names, or null if the attribute is not set. */
  public static @Nullable RowProperty of(
      Attributes attributes, String attribute, List<Column> columns) {
    if (!attributes.has(attribute)) {
      return null;
    }
    int position =
        ColumnNames.require(columns, attributes.text(attribute), "which is " + attribute);
    return new RowProperty(columns.get(position).name(), position);
  }

  public float weight(Batch batch, int row) {
    Value value = batch.value(row, position);
    float weight = (float) Cells.number(value);
    if (!Float.isFinite(weight) || weight < 0) {
      throw Cells.invalid(column, value, "but a weight must be a number of at least 0.");
    }
    return weight;
  }

  /** The row's time as a sortable number. */
  public double time(Batch batch, int row) {
    Value value = batch.value(row, position);
    double days = Cells.days(value);
    double time = Double.isNaN(days) ? Cells.number(value) : days;
    if (!Double.isFinite(time)) {
      throw Cells.invalid(column, value, "but a time must be a date, a timestamp or a number.");
    }
    return time;
  }
}
