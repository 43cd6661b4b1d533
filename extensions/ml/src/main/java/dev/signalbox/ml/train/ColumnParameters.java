package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Translates the XGBoost parameters that name columns into positions in the feature matrix. */
final class ColumnParameters {
  static final String MONOTONE = "monotone_constraints";
  static final String INTERACTION = "interaction_constraints";
  static final String WEIGHTS = "feature_weights";

  private final Attributes attributes;
  private final FeatureMapping features;
  private final List<String> names;
  private final List<String> sources;
  private final Consumer<String> log;

  /** For each feature, whether the COLUMN clause moved it from its position in the query. */
  private final List<Boolean> moved = new ArrayList<>();

  ColumnParameters(Attributes attributes, Trainer.Plan plan, Consumer<String> log) {
    this.attributes = attributes;
    this.features = plan.features();
    this.names = features.names();
    this.sources = features.sources();
    this.log = log;
    List<String> selected =
        plan.selected().stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    List<String> inQueryOrder =
        sources.stream()
            .sorted(
                Comparator.comparingInt(
                    name -> selected.indexOf(name.split("\\*", -1)[0].toLowerCase(Locale.ROOT))))
            .toList();
    sources.forEach(name -> moved.add(!name.equals(inQueryOrder.get(moved.size()))));
  }

  /**
   * Builds XGBoost's {@code monotone_constraints} parameter.
   *
   * @param target supplies the positive class; a constraint that names a column applies to that
   *     class's probability
   * @param multiclass whether each class has its own trees, so that no probability is monotone
   */
  String monotone(Target target, boolean multiclass) {
    boolean positional = attributes.isPositional(MONOTONE);
    Label label = target.label();
    if (multiclass && !positional) {
      throw attributes.invalid(MONOTONE, "needs a regression or a binary objective.");
    }
    int subject = positional ? 1 : target.scoring().positive();
    String prediction =
        multiclass
            ? "margin of each class"
            : label.classifies()
                ? "probability of '" + label.className(subject) + "'"
                : "prediction";
    int[] signs = new int[names.size()];
    (positional ? signsByPosition() : bind(MONOTONE))
        .forEach(
            (position, sign) -> {
              if (sign != Math.rint(sign)) {
                throw attributes.invalid(MONOTONE, "accepts only 1, 0 and -1.");
              }
              signs[position] = subject == 1 ? sign.intValue() : -sign.intValue();
              if (sign != 0) {
                log.accept(
                    "The %s never %s as \"%s\" grows."
                        .formatted(prediction, sign > 0 ? "falls" : "rises", names.get(position)));
              }
            });
    return Arrays.stream(signs)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(",", "(", ")"));
  }

  private Map<Integer, Double> signsByPosition() {
    List<Double> signs = attributes.numbers(MONOTONE);
    boolean misplaced =
        (Set.copyOf(signs).size() > 1 || signs.size() < names.size())
            && IntStream.range(0, Math.min(signs.size(), names.size()))
                .anyMatch(position -> signs.get(position) != 0 && moved.get(position));
    if (misplaced || (signs.size() != names.size() && !arePlainColumns(signs.size()))) {
      throw unclearPositions(MONOTONE, "[income = 1]");
    }
    Map<Integer, Double> bound = new TreeMap<>();
    signs.forEach(sign -> bound.put(bound.size(), sign));
    return bound;
  }

  String interactions() {
    List<List<Integer>> groups = new ArrayList<>();
    int numbered = 0;
    for (List<Expression> items : attributes.groups(INTERACTION)) {
      List<Integer> group = new ArrayList<>();
      for (Expression item : items) {
        if (item instanceof Expression.Numeral(double position, _)) {
          if (position < 0
              || position >= names.size()
              || position != Math.rint(position)
              || moved.get((int) position)) {
            throw unclearPositions(INTERACTION, "[[age, income]]");
          }
          group.add((int) position);
          numbered = Math.max(numbered, (int) position + 1);
        } else {
          group.addAll(positions(Attributes.asText(item).orElseThrow(), INTERACTION));
        }
      }
      groups.add(group);
    }
    // Rejects positions that could mean either a query column or an encoded feature. If one exceeds
    // the number of columns, they can only mean features.
    if (numbered <= features.columns().size() && !arePlainColumns(numbered)) {
      throw unclearPositions(INTERACTION, "[[age, income]]");
    }
    groups.forEach(
        group ->
            log.accept(
                "These features may interact: "
                    + ColumnNames.list(group.stream().map(names::get).toList())
                    + "."));
    return groups.toString();
  }

  /** The weight of each feature, or null if the statement sets none. */
  float @Nullable [] weights() {
    if (!attributes.has(WEIGHTS)) {
      return null;
    }
    float[] weights = new float[names.size()];
    Arrays.fill(weights, 1);
    bind(WEIGHTS).forEach((position, weight) -> weights[position] = weight.floatValue());
    return weights;
  }

  /** Whether the first {@code count} features are unencoded columns, so their positions agree. */
  private boolean arePlainColumns(int count) {
    return count <= names.size() && names.subList(0, count).equals(sources.subList(0, count));
  }

  private ExtendedException unclearPositions(String attribute, String example) {
    return attributes.invalid(
        attribute,
        "has positions that do not clearly match the %d features (%s). Name the columns, as in %s."
            .formatted(names.size(), ColumnNames.list(names), example));
  }

  private Map<Integer, Double> bind(String attribute) {
    Map<Integer, Double> bound = new TreeMap<>();
    attributes
        .namedNumbers(attribute)
        .forEach(
            (name, number) -> {
              if (attribute.equals(MONOTONE)
                  && number != 0
                  && features.categoryColumns().stream().anyMatch(name::equalsIgnoreCase)) {
                throw attributes.invalid(
                    attribute, "names \"" + name + "\", whose categories have no order.");
              }
              for (int position : positions(name, attribute)) {
                if (bound.put(position, number) != null) {
                  throw attributes.invalid(
                      attribute, "names \"" + names.get(position) + "\" twice.");
                }
              }
            });
    return bound;
  }

  /**
   * The positions of all features derived from a column, or of one feature such as {@code
   * city=Rome}. A case-sensitive match takes precedence.
   */
  private List<Integer> positions(String name, String attribute) {
    List<String> candidates = (names.contains(name) && !sources.contains(name)) ? names : sources;
    Predicate<String> matches = candidates.contains(name) ? name::equals : name::equalsIgnoreCase;
    List<Integer> found =
        IntStream.range(0, names.size())
            .filter(i -> matches.test(candidates.get(i)))
            .boxed()
            .toList();
    if (found.isEmpty()) {
      throw attributes.invalid(
          attribute,
          "names \"%s\", which is not a feature. The features are %s."
              .formatted(name, ColumnNames.list(sources.stream().distinct().toList())));
    }
    return found;
  }
}
