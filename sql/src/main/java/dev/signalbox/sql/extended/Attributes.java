package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.sql.extended.Expression.ListOf;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.Expression.Text;
import dev.signalbox.sql.extended.ExtendedStatement.Attribute;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A WITH clause, validated against a catalog of accepted attributes. A getter without a fallback
 * returns the catalog's default. Names are case-insensitive, and an enumerated value is returned as
 * the catalog spells it.
 */
public final class Attributes {
  private final List<Attribute> given;
  private final List<AttributeSpec> catalog;

  /** Throws {@link ExtendedException} for an unknown, repeated or invalid attribute. */
  public Attributes(List<Attribute> given, List<AttributeSpec> catalog) {
    this.given = List.copyOf(given);
    this.catalog = List.copyOf(catalog);
    Set<String> seen = new HashSet<>();
    for (Attribute attribute : given) {
      Name key = attribute.key();
      AttributeSpec spec = spec(key.text()).orElseThrow(() -> unknown(key));
      if (!seen.add(key.text().toLowerCase(Locale.ROOT))) {
        throw new ExtendedException(
            ErrorCode.SQL_INVALID_ATTRIBUTE,
            "the attribute " + Scanner.quoted(key.text()) + " is set twice. Remove one.",
            key.offset());
      }
      spec.check(attribute.value());
    }
  }

  /** Validates a statement's attributes against those that its verb or estimator accepts. */
  public static Attributes of(ExtendedStatement statement) {
    return switch (statement) {
      case ExtendedStatement.Train train ->
          new Attributes(train.attributes(), Estimator.of(train.estimator()).attributes());
      case ExtendedStatement.Predict predict ->
          new Attributes(predict.attributes(), PredictAttributes.ALL);
      case ExtendedStatement.Evaluate evaluate ->
          new Attributes(evaluate.attributes(), EvaluateAttributes.ALL);
      case ExtendedStatement.Explain explain ->
          new Attributes(explain.attributes(), ExplainAttributes.ALL);
      case ExtendedStatement.Optimize optimize ->
          new Attributes(optimize.attributes(), OptimizeAttributes.ALL);
      case ExtendedStatement.Run _, ExtendedStatement.ShowTrain _ ->
          new Attributes(List.of(), List.of());
    };
  }

  private ExtendedException unknown(Name key) {
    List<String> names = catalog.stream().map(AttributeSpec::name).toList();
    String leaf = leaf(key.text());
    // A missing or wrong prefix is the usual mistake: n_classes for model.n_classes.
    String advice =
        Optional.of("train.num_boost_round")
            .filter(rounds -> leaf.equals("n_estimators") && names.contains(rounds))
            .or(
                () ->
                    Nearest.to(key.text(), names)
                        .filter(near -> Nearest.distance(near, key.text()) <= 2))
            .or(
                () ->
                    Nearest.to(leaf, names.stream().map(Attributes::leaf).toList())
                        .flatMap(
                            near -> names.stream().filter(n -> leaf(n).equals(near)).findFirst()))
            .map(near -> " Did you mean \"" + near + "\"?")
            .orElse(" The attributes are listed in docs/reference/extended-sql.md.");
    return new ExtendedException(
        ErrorCode.SQL_INVALID_ATTRIBUTE,
        "unknown attribute " + Scanner.quoted(key.text()) + "." + advice,
        key.offset());
  }

  private static String leaf(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  private Optional<AttributeSpec> spec(String name) {
    return catalog.stream().filter(spec -> spec.matches(name)).findFirst();
  }

  /** The attribute's explicit value, ignoring its default. */
  public Optional<Expression> find(String name) {
    return given.stream()
        .filter(attribute -> attribute.key().text().equalsIgnoreCase(name))
        .map(Attribute::value)
        .findFirst();
  }

  public boolean has(String name) {
    return find(name).isPresent();
  }

  /** The position of the value, for an {@link ExtendedException}. */
  public int offset(String name) {
    return find(name).map(Expression::offset).orElse(ExtendedException.NO_OFFSET);
  }

  /** The canonical names of the attributes that the statement sets, without ignored ones. */
  public List<String> names() {
    return given.stream()
        .flatMap(attribute -> spec(attribute.key().text()).stream())
        .filter(spec -> spec.type() != AttributeSpec.Type.IGNORED)
        .map(AttributeSpec::name)
        .toList();
  }

  /** The attributes that the statement sets, and that have no effect. */
  public List<String> ignored() {
    return given.stream()
        .map(attribute -> attribute.key().text())
        .filter(key -> spec(key).orElseThrow().type() == AttributeSpec.Type.IGNORED)
        .toList();
  }

  public int integer(String name) {
    return (int) number(name);
  }

  public int integer(String name, int fallback) {
    return has(name) ? integer(name) : fallback;
  }

  public double number(String name) {
    return ((Numeral) value(name)).value();
  }

  public double number(String name, double fallback) {
    return has(name) ? number(name) : fallback;
  }

  public boolean bool(String name) {
    return asBoolean(value(name)).orElseThrow();
  }

  /** Any value as text, with commas between the items of a list. */
  public String text(String name) {
    return String.join(",", items(value(name)).stream().map(item -> text(name, item)).toList());
  }

  public String text(String name, String fallback) {
    return has(name) ? text(name) : fallback;
  }

  private String text(String name, Expression item) {
    String text =
        item instanceof Numeral number
            ? AttributeSpec.plain(number.value())
            : asText(item).orElseThrow();
    return spec(name).stream()
        .flatMap(spec -> spec.values().choices().stream())
        .filter(text::equalsIgnoreCase)
        .findFirst()
        .orElse(text);
  }

  /** The attribute's items as strings; empty if it is not set and has no default. */
  public List<String> texts(String name) {
    return valueOrDefault(name).map(Attributes::textItems).orElse(List.of()).stream()
        .map(item -> text(name, item))
        .toList();
  }

  public List<Double> numbers(String name) {
    return valueOrDefault(name).map(Attributes::items).orElse(List.of()).stream()
        .map(item -> ((Numeral) item).value())
        .toList();
  }

  public List<Integer> integers(String name) {
    return numbers(name).stream().map(Double::intValue).toList();
  }

  /** The pairs of a list such as {@code [age = 1, debt = -1]}, in order. */
  public Map<String, Double> namedNumbers(String name) {
    Map<String, Double> pairs = new LinkedHashMap<>();
    for (Expression item : find(name).map(Attributes::items).orElse(List.of())) {
      if (!(item instanceof Expression.Binary(Expression key, _, Numeral number, _))) {
        throw invalid(name, "needs a name for each number, as in [name = 1].");
      }
      if (pairs.put(text(name, key), number.value()) != null) {
        throw invalid(name, "names " + Scanner.quoted(text(name, key)) + " twice.");
      }
    }
    return pairs;
  }

  /** Whether a list has only numbers without names. */
  public boolean isPositional(String name) {
    return items(value(name)).stream().allMatch(Numeral.class::isInstance);
  }

  /** The items of each inner list. */
  public List<List<Expression>> groups(String name) {
    return groupItems(value(name)).stream().map(Attributes::items).toList();
  }

  /** Also parses XGBoost's string form of nested lists. A malformed string is the only item. */
  static List<Expression> groupItems(Expression value) {
    if (!(value instanceof Text(String text, _))) {
      return items(value);
    }
    if (text.isBlank()) {
      return List.of();
    }
    try {
      Scanner in = new Scanner(text, 0, text.length(), false);
      Expression parsed = ExpressionParser.value(in);
      return items(text.substring(in.offset()).isBlank() ? parsed : value);
    } catch (ExtendedException _) {
      return List.of(value);
    }
  }

  /** Creates an error whose message is the attribute's name followed by {@code problem}. */
  public ExtendedException invalid(String name, String problem) {
    return new ExtendedException(
        ErrorCode.SQL_INVALID_ATTRIBUTE, name + " " + problem, offset(name));
  }

  private Expression value(String name) {
    return valueOrDefault(name)
        .orElseThrow(() -> new IllegalArgumentException(name + " has no default"));
  }

  private Optional<Expression> valueOrDefault(String name) {
    return find(name).or(() -> spec(name).flatMap(Attributes::defaultOf));
  }

  static Optional<Expression> defaultOf(AttributeSpec spec) {
    String text = spec.defaultValue();
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(ExpressionParser.value(new Scanner(text, 0, text.length(), false)));
  }

  static List<Expression> items(Expression value) {
    return value instanceof ListOf list ? list.items() : List.of(value);
  }

  static List<Expression> textItems(Expression value) {
    return value instanceof Text text
        ? Arrays.stream(text.value().split(",", -1))
            .<Expression>map(item -> new Text(item.strip(), text.offset()))
            .toList()
        : items(value);
  }

  public static Optional<String> asText(Expression value) {
    return switch (value) {
      case Text text -> Optional.of(text.value());
      case Name name -> Optional.of(name.text());
      default -> Optional.empty();
    };
  }

  static Optional<Boolean> asBoolean(Expression value) {
    String text =
        value instanceof Numeral number
            ? AttributeSpec.plain(number.value())
            : asText(value).orElse("");
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "1" -> Optional.of(true);
      case "false", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }
}
