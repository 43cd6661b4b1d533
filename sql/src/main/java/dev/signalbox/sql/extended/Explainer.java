package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import java.util.Arrays;
import java.util.List;

/** The methods that TO EXPLAIN accepts after USING. */
public enum Explainer {
  TREE("TreeExplainer"),
  PERMUTATION("PermutationExplainer"),
  XGBOOST("XGBoostExplainer");

  private final String label;

  Explainer(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /** Finds an explainer by name, ignoring case, or throws {@link ExtendedException}. */
  public static Explainer of(Expression.Name name) {
    for (Explainer explainer : values()) {
      if (explainer.label.equalsIgnoreCase(name.text())) {
        return explainer;
      }
    }
    List<String> labels = Arrays.stream(values()).map(Explainer::label).toList();
    throw new ExtendedException(
        ErrorCode.SQL_UNSUPPORTED_FUNCTION,
        "the explainer %s is not supported.%s\nThe explainers are %s."
            .formatted(
                Scanner.quoted(name.text()),
                Nearest.hint(name.text(), labels),
                String.join(", ", labels)),
        name.offset());
  }
}
