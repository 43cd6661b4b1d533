package dev.signalbox.ml.feature;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.feature.Feature.Combiner;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Derives a feature mapping from the training rows and the COLUMN clauses. */
public final class FeatureDerivation {
  /** A text column with more values is probably an identifier, and needs a COLUMN clause. */
  private static final int AUTOMATIC_CATEGORIES_MAX = 1_000;

  /** The fewest rows for the warning that a column of unique values may be an identifier. */
  private static final int IDENTIFIER_ROWS_MIN = 20;

  /** Text such as $1,200, 15% or 31/12/2024. */
  private static final Pattern FORMATTED = Pattern.compile("(?=.*\\d)[-\\d\\p{Sc}\\h.,/:%]++");

  private final Spool rows;
  private final Consumer<String> notices;

  public FeatureDerivation(Spool rows, Consumer<String> notices) {
    this.rows = rows;
    this.notices = notices;
  }

  /** As in SQLFlow, columns that the clauses do not mention are features too, except the label. */
  public FeatureMapping derive(ColumnClauses clauses, String normalForm, int label) {
    return derive(clauses, normalForm, Set.of(label));
  }

  /** Derives the mapping without the {@code excluded} columns, unless the clauses mention them. */
  public FeatureMapping derive(ColumnClauses clauses, String normalForm, Set<Integer> excluded) {
    List<Feature> features = new ArrayList<>();
    clauses.expressions().forEach(expression -> features.add(feature(expression)));
    Set<String> mentioned = new HashSet<>();
    features.forEach(feature -> mentioned.addAll(feature.sources()));
    List<String> others = new ArrayList<>();
    for (int position = 0; position < rows.columns().size(); position++) {
      String name = rows.columns().get(position).name();
      if (!excluded.contains(position) && !mentioned.contains(name)) {
        features.add(automatic(profile(name)));
        others.add(name);
      }
    }
    if (!mentioned.isEmpty() && !others.isEmpty()) {
      notices.accept(
          "The other selected columns are features too: " + ColumnNames.list(others) + ".");
    }
    FeatureMapping mapping = new FeatureMapping(features, normalForm);
    if (mapping.width() == 0) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the query has no features. Select columns in addition to the label.");
    }
    mapping.describe().forEach(notices);
    return mapping;
  }

  private Profile profile(String column) {
    return new Profile(rows, ColumnNames.require(rows.columns(), column, "which is a feature"));
  }

  private Feature automatic(Profile column) {
    Value first = column.first().orElse(null);
    if (first == null) {
      notices.accept("Column \"" + column.name() + "\" has no values, so it has no effect.");
    } else if (first instanceof Value.Bytes
        || (first instanceof Value.Text(Value.Kind kind, _) && kind == Value.Kind.INTERVAL)) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          ("column \"%s\" has %s, which cannot be features. Convert it to a number or"
                  + " text in the SELECT, or leave it out.")
              .formatted(
                  column.name(), first instanceof Value.Bytes ? "binary values" : "intervals"));
    }
    NumberDerivation numbers = new NumberDerivation(column, notices);
    int codes = numbers.codes();
    boolean repeatedCodes =
        codes > 0 && codes <= Math.min(AUTOMATIC_CATEGORIES_MAX, rows.rows() / 2);
    if (repeatedCodes || (first != null && column.typeName().startsWith("ENUM"))) {
      return categories(column, numbers);
    }
    Optional<Feature> number = numbers.feature(false, true);
    if (codes > 0 && number.isPresent()) {
      notices.accept(
          "Column \"%s\" is read as a number. If it has codes, use COLUMN INDICATOR(%1$s) or CATEGORY_HASH(%1$s, 100)."
              .formatted(column.name()));
    }
    return number.orElseGet(
        () -> column.hasNumberLists() ? list(column) : categories(column, numbers));
  }

  private Feature list(Profile column) {
    int length = column.length(",");
    column
        .find(
            value ->
                value instanceof Value.Text(_, String text)
                    && text.contains(",")
                    && !text.strip().startsWith("["))
        .ifPresent(
            example ->
                notices.accept(
                    "Column \"%s\" is read as %d numbers in each row, as in %s. If that is one number, convert it in the SELECT."
                        .formatted(column.name(), length, Cells.quote(example))));
    if (column.mayHaveIdLists()) {
      notices.accept(
          "Column \"%s\" has lists of integers, which are read as magnitudes. If they are ids, use COLUMN INDICATOR(%1$s) or CATEGORY_ID(%1$s, size). Otherwise confirm it with DENSE(%1$s)."
              .formatted(column.name()));
    }
    return new Feature.Dense(column.name(), length, ",");
  }

  private Feature categories(Profile column, NumberDerivation numbers) {
    Feature.Unit unit = numbers.unit();
    Category category =
        vocabulary(column, new Tokens(column.name(), "", "", false), AUTOMATIC_CATEGORIES_MAX);
    if (rows.rows() >= IDENTIFIER_ROWS_MIN && category.size() == rows.rows()) {
      notices.accept(
          "Column \"%s\" has a different value in each row. If it is an identifier, leave it out."
              .formatted(column.name()));
    } else if (numbers.share(unit) > 0.5) {
      String reason =
          column
              .find(value -> !Cells.isMissing(value) && !unit.accepts(value))
              .map(odd -> Cells.quote(odd) + " is not " + unit.input)
              .orElse("its values look like codes");
      notices.accept(
          "Column \"%s\" is a category, because %s. To read it as %s, use COLUMN DENSE(%1$s)."
              .formatted(column.name(), reason, unit.input));
    } else if (column
        .first()
        .filter(value -> FORMATTED.matcher(Cells.key(value)).matches())
        .isPresent()) {
      notices.accept(
          "Column \"%s\" is a category, because it has text such as %s. If that is a number or a date, convert it in the SELECT."
              .formatted(column.name(), example(column)));
    }
    return new Feature.Indicator(category, Combiner.SUM);
  }

  private static String example(Profile column) {
    return column
        .find(value -> !Cells.isMissing(value) && !Profile.isNumber(value))
        .or(column::first)
        .map(Cells::quote)
        .orElse("NULL");
  }

  private static Category vocabulary(Profile column, Tokens tokens, int limit) {
    return column
        .vocabulary(tokens, limit)
        .orElseThrow(
            () ->
                new ExtendedException(
                    ErrorCode.MODEL_INVALID_ROWS,
                    String.format(
                        Locale.ROOT,
                        "column \"%s\" has more than %,d categories, such as %s. If it"
                            + " is an identifier, leave it out of the SELECT. Otherwise convert it"
                            + " to numbers, or use COLUMN CATEGORY_HASH(%1$s, 100).",
                        column.name(),
                        limit,
                        example(column))));
  }

  private Feature feature(Expression expression) {
    if (expression instanceof Name name) {
      return automatic(profile(name.text()));
    }
    if (expression instanceof Call call && call.function().equals("DENSE")) {
      return dense(call, true);
    }
    if (expression instanceof Call call && call.function().equals("EMBEDDING")) {
      return embedding(Arguments.of(call, 1, 4));
    }
    return new Feature.Indicator(category(expression), Combiner.SUM);
  }

  private Feature dense(Call call, boolean shifted) {
    Arguments arguments = Arguments.of(call, 1, 4);
    Profile column = profile(column(arguments));
    String delimiter = arguments.delimiter(2, ",");
    int size = arguments.has(1) ? arguments.size(1) : column.length(delimiter);
    Feature list = new Feature.Dense(column.name(), size, delimiter);
    boolean single = size == 1 || (!arguments.has(1) && column.declaredUnit().isPresent());
    return single
        ? new NumberDerivation(column, notices).feature(!arguments.has(2), shifted).orElse(list)
        : list;
  }

  private static String column(Arguments arguments) {
    if (arguments.get(0) instanceof Name name) {
      return name.text();
    }
    throw arguments.wrong(0, "a column");
  }

  private Feature embedding(Arguments arguments) {
    String word = arguments.has(2) ? arguments.word(2) : "sum";
    Combiner combiner =
        Arrays.stream(Combiner.values())
            .filter(each -> each.name().equalsIgnoreCase(word))
            .findFirst()
            .orElseThrow(() -> arguments.wrong(2, "sum, mean or sqrtn"));
    Category category = category(arguments.get(0));
    notices.accept(
        ("EMBEDDING of %s is encoded as %d indicator columns. The model learns their weights"
                + " directly, so the size and initializer have no effect.")
            .formatted(String.join(", ", category.sources()), category.size()));
    return new Feature.Indicator(category, combiner);
  }

  private Category category(Expression expression) {
    if (expression instanceof Name name) {
      return vocabulary(profile(name.text()), tokens(name), FeatureMapping.WIDTH_MAX);
    }
    if (!(expression instanceof Call call)) {
      throw ColumnClauses.notAColumn(expression);
    }
    return switch (call.function()) {
      case "INDICATOR" -> category(Arguments.of(call, 1, 1).get(0));
      case "SPARSE" -> new Category.Identity(tokens(call), Arguments.of(call, 2, 6).size(1));
      case "CATEGORY_ID", "SEQ_CATEGORY_ID", "CATEGORY_HASH" -> numbered(call, false);
      case "WEIGHTED_CATEGORY" -> weighted(Arguments.of(call, 1, 1));
      case "BUCKET" -> buckets(Arguments.of(call, 2, 2));
      case "CROSS" -> cross(Arguments.of(call, 2, 2));
      case "DENSE", "EMBEDDING" ->
          throw Arguments.invalid(call, "expected a category here, not " + call.function());
      default -> throw Arguments.invalid(call, "there is no column function " + call.function());
    };
  }

  private Category numbered(Call call, boolean weighted) {
    Arguments arguments = Arguments.of(call, 2, 3);
    Tokens found = tokens(arguments.get(0));
    Tokens tokens =
        new Tokens(
            found.column(),
            arguments.delimiter(2, found.delimiter()),
            found.pairDelimiter(),
            weighted);
    if (weighted && tokens.pairDelimiter().isEmpty()) {
      throw arguments.wrong(0, "SPARSE with a delimiter between keys and weights");
    }
    if (call.function().equals("SEQ_CATEGORY_ID")) {
      notices.accept(
          "SEQ_CATEGORY_ID counts the ids in \"%s\". The estimator does not use their order."
              .formatted(tokens.column()));
    }
    return call.function().equals("CATEGORY_HASH")
        ? new Category.Hashed(tokens, arguments.size(1))
        : new Category.Identity(
            tokens.delimiter().isEmpty() ? tokens.withDelimiter(",") : tokens, arguments.size(1));
  }

  private Category weighted(Arguments arguments) {
    if (arguments.get(0) instanceof Call call
        && Set.of("CATEGORY_ID", "CATEGORY_HASH").contains(call.function())) {
      return numbered(call, true);
    }
    throw arguments.wrong(0, "CATEGORY_ID or CATEGORY_HASH");
  }

  private Tokens tokens(Expression expression) {
    if (expression instanceof Name name) {
      return new Tokens(name.text(), profile(name.text()).hasNumberLists() ? "," : "", "", false);
    }
    if (expression instanceof Call call && Set.of("DENSE", "SPARSE").contains(call.function())) {
      Arguments arguments = Arguments.of(call, 1, 6);
      return new Tokens(
          column(arguments), arguments.delimiter(2, ","), arguments.delimiter(4, ""), true);
    }
    throw Arguments.invalid(expression, "expected a column, DENSE or SPARSE here");
  }

  private Category buckets(Arguments arguments) {
    List<Double> boundaries = arguments.numbers(1);
    if (!boundaries.equals(boundaries.stream().distinct().sorted().toList())) {
      throw arguments.wrong(1, "a list of increasing numbers");
    }
    // Subtract no offset for float precision: the boundaries refer to the original values.
    Feature numbers =
        switch (arguments.get(0)) {
          case Name name ->
              new NumberDerivation(profile(name.text()), notices)
                  .feature(true, false)
                  .orElseGet(() -> feature(name));
          case Call call when call.function().equals("DENSE") -> dense(call, false);
          default -> feature(arguments.get(0));
        };
    if (numbers instanceof Feature.Indicator) {
      throw arguments.wrong(0, "a column of numbers, or DENSE");
    }
    return new Category.Buckets(numbers, boundaries);
  }

  private Category cross(Arguments arguments) {
    List<Category> parts = new ArrayList<>();
    for (Expression item : arguments.items(0)) {
      boolean raw =
          item instanceof Name || (item instanceof Call call && call.function().equals("DENSE"));
      parts.add(raw ? new Category.Hashed(tokens(item), Integer.MAX_VALUE) : category(item));
    }
    if (parts.size() < 2) {
      throw arguments.wrong(0, "a list of at least two columns");
    }
    return new Category.Cross(parts, arguments.size(1));
  }
}
