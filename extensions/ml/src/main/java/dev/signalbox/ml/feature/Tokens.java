package dev.signalbox.ml.feature;

import dev.signalbox.rows.output.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * How a column's value is split into categories.
 *
 * @param delimiter between the items of a text; empty if the text is one item
 * @param pairDelimiter between an item's key and its weight; empty if items have no weights
 * @param weighted whether the weights are used
 */
record Tokens(String column, String delimiter, String pairDelimiter, boolean weighted) {
  record Token(Value value, float weight) {}

  Tokens withDelimiter(String other) {
    return new Tokens(column, other, pairDelimiter, weighted);
  }

  List<Token> split(Value cell) {
    List<Token> tokens = new ArrayList<>(1);
    for (Value item : Cells.elements(cell, delimiter)) {
      if (item instanceof Value.Null
          || (item instanceof Value.Real(double number) && Double.isNaN(number))) {
        continue;
      }
      tokens.add(pairDelimiter.isEmpty() ? new Token(item, 1) : pair(item));
    }
    return tokens;
  }

  private Token pair(Value item) {
    String text = Cells.key(item);
    int at = text.lastIndexOf(pairDelimiter);
    double weight = at < 0 ? Double.NaN : Cells.number(text.substring(at + pairDelimiter.length()));
    if (Double.isNaN(weight)) {
      throw Cells.invalid(
          column, item, "but the model needs a pair such as 3" + pairDelimiter + "0.5 there.");
    }
    return new Token(
        Value.Text.of(text.substring(0, at).strip()),
        weighted ? Cells.finite(column, (float) weight) : 1);
  }
}
