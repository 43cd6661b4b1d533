package dev.signalbox.sql.split;

import static dev.signalbox.sql.split.Dialect.Feature.BACKSLASH_NAMES;
import static dev.signalbox.sql.split.Dialect.Feature.BACKSLASH_STRINGS;
import static dev.signalbox.sql.split.Dialect.Feature.BACKTICK_NAMES;
import static dev.signalbox.sql.split.Dialect.Feature.BARE_DOLLAR_QUOTES;
import static dev.signalbox.sql.split.Dialect.Feature.BRACKET_NAMES;
import static dev.signalbox.sql.split.Dialect.Feature.CLIENT_COMMANDS;
import static dev.signalbox.sql.split.Dialect.Feature.CODE_COMMENTS;
import static dev.signalbox.sql.split.Dialect.Feature.CR_ENDS_COMMENT;
import static dev.signalbox.sql.split.Dialect.Feature.DASHES_NEED_SPACE;
import static dev.signalbox.sql.split.Dialect.Feature.DOLLAR_QUOTES;
import static dev.signalbox.sql.split.Dialect.Feature.ESCAPE_STRINGS;
import static dev.signalbox.sql.split.Dialect.Feature.HASH_COMMENTS;
import static dev.signalbox.sql.split.Dialect.Feature.HASH_SPACE_COMMENTS;
import static dev.signalbox.sql.split.Dialect.Feature.NESTED_COMMENTS;
import static dev.signalbox.sql.split.Dialect.Feature.OPEN_COMMENT_ENDS;
import static dev.signalbox.sql.split.Dialect.Feature.QUOTE_OPERATOR;
import static dev.signalbox.sql.split.Dialect.Feature.RAW_STRINGS;
import static dev.signalbox.sql.split.Dialect.Feature.SLASH_COMMENTS;

import dev.signalbox.core.job.Datasource;
import dev.signalbox.rows.sql.DialectOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The SQL syntax of a database, as far as needed to split statements. Each dialect lists its
 * non-standard features, and {@link Body} decides which statements contain semicolons.
 */
public enum Dialect {
  DUCKDB("", NESTED_COMMENTS, DOLLAR_QUOTES, ESCAPE_STRINGS, CR_ENDS_COMMENT),
  POSTGRES("postgresql", NESTED_COMMENTS, DOLLAR_QUOTES, ESCAPE_STRINGS, CR_ENDS_COMMENT),
  MYSQL(
      "",
      HASH_COMMENTS,
      DASHES_NEED_SPACE,
      CODE_COMMENTS,
      BACKSLASH_STRINGS,
      BACKTICK_NAMES,
      DOLLAR_QUOTES,
      CLIENT_COMMANDS),
  MARIADB(
      "",
      HASH_COMMENTS,
      DASHES_NEED_SPACE,
      CODE_COMMENTS,
      BACKSLASH_STRINGS,
      BACKTICK_NAMES,
      CLIENT_COMMANDS),
  SQLITE("", BACKTICK_NAMES, BRACKET_NAMES, OPEN_COMMENT_ENDS),
  HIVE("hive2", BACKSLASH_STRINGS, BACKTICK_NAMES, CR_ENDS_COMMENT),
  SPARK(
      "databricks",
      NESTED_COMMENTS,
      BACKSLASH_STRINGS,
      BACKTICK_NAMES,
      RAW_STRINGS,
      CR_ENDS_COMMENT),
  TRINO("presto", BACKTICK_NAMES, BARE_DOLLAR_QUOTES, CR_ENDS_COMMENT),
  CLICKHOUSE(
      "",
      NESTED_COMMENTS,
      SLASH_COMMENTS,
      HASH_SPACE_COMMENTS,
      BACKSLASH_STRINGS,
      BACKSLASH_NAMES,
      BACKTICK_NAMES,
      DOLLAR_QUOTES),
  SNOWFLAKE("", SLASH_COMMENTS, BACKSLASH_STRINGS, BARE_DOLLAR_QUOTES),
  BIGQUERY(
      "",
      HASH_COMMENTS,
      BACKSLASH_STRINGS,
      BACKSLASH_NAMES,
      BACKTICK_NAMES,
      Feature.TRIPLE_QUOTES,
      CR_ENDS_COMMENT),
  ORACLE("", QUOTE_OPERATOR),
  SQLSERVER("mssql", NESTED_COMMENTS, BRACKET_NAMES),
  /** Standard SQL, plus extensions that conflict with no database. */
  GENERIC("ansi", BACKTICK_NAMES, DOLLAR_QUOTES);

  private final String alias;

  /** A bit set rather than an EnumSet, so that the enum is immutable. */
  private final int features;

  Dialect(String alias, Feature... features) {
    this.alias = alias;
    int bits = 0;
    for (Feature feature : features) {
      bits |= 1 << feature.ordinal();
    }
    this.features = bits;
  }

  /** Finds a dialect by its name or alias, ignoring case. */
  public static Optional<Dialect> named(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return Arrays.stream(values())
        .filter(d -> !lower.isEmpty() && (d.label().equals(lower) || d.alias.equals(lower)))
        .findFirst();
  }

  /** The dialect from the URL's dialect option, or else from its scheme. */
  public static Optional<Dialect> ofUrl(String url) {
    return named(DialectOption.of(url).orElse(Datasource.kind(url)));
  }

  /** What is wrong with the dialect that a URL sets. It completes "the URL …". */
  public static Optional<String> optionProblem(String url) {
    Optional<String> name = DialectOption.of(url);
    if (named(Datasource.kind(url))
        .filter(List.of(DUCKDB, POSTGRES, MYSQL, MARIADB, SQLITE)::contains)
        .isPresent()) {
      return name.map(_ -> "sets a dialect, which a built-in database cannot change");
    }
    return name.filter(each -> named(each).isEmpty())
        .map(_ -> "sets an unknown dialect; use one of " + String.join(", ", labels()));
  }

  /** The names of all dialects, without aliases. */
  public static List<String> labels() {
    return Arrays.stream(values()).map(Dialect::label).toList();
  }

  /** The name that users write. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean has(Feature feature) {
    return (features & 1 << feature.ordinal()) != 0;
  }

  /** Whether double-quoted text has backslash escapes, like a single-quoted string. */
  boolean doubleQuotesAreStrings() {
    return switch (this) {
      case MYSQL, MARIADB, HIVE, SPARK, CLICKHOUSE, BIGQUERY -> true;
      case DUCKDB, POSTGRES, SQLITE, TRINO, SNOWFLAKE, ORACLE, SQLSERVER, GENERIC -> false;
    };
  }

  enum Feature {
    NESTED_COMMENTS,
    HASH_COMMENTS,
    /** A {@code #} starts a comment only before a space or an exclamation mark. */
    HASH_SPACE_COMMENTS,
    SLASH_COMMENTS,
    /** {@code --} is a comment only before a space; {@code 1--1} is arithmetic. */
    DASHES_NEED_SPACE,
    /** A lone carriage return also ends a line comment. */
    CR_ENDS_COMMENT,
    /** An unterminated comment at the end of the program is allowed. */
    OPEN_COMMENT_ENDS,
    /** {@code /*! … *}{@code /} is an executable comment, as in MySQL. */
    CODE_COMMENTS,
    /** A backslash in a string escapes the next character. */
    BACKSLASH_STRINGS,
    /** A backslash in a backtick-quoted name escapes the next character. */
    BACKSLASH_NAMES,
    BACKTICK_NAMES,
    BRACKET_NAMES,
    /** {@code $tag$ … $tag$}. */
    DOLLAR_QUOTES,
    /** {@code $$ … $$}, never with a tag. */
    BARE_DOLLAR_QUOTES,
    /** {@code E'…'}, where a backslash escapes. */
    ESCAPE_STRINGS,
    /** {@code r'…'}, where a backslash is literal. */
    RAW_STRINGS,
    /** {@code '''…'''}, which may contain single quotes. */
    TRIPLE_QUOTES,
    /** {@code q'[…]'}. */
    QUOTE_OPERATOR,
    /** {@code DELIMITER}, {@code \g} and {@code \G}, which the client handles. */
    CLIENT_COMMANDS
  }
}
