package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of {@code load}. */
final class LoadKeys {
  record Load(String file, FileFormat format) {
    boolean isJson() {
      return format.kindOf(file).filter(FileKind::isJson).isPresent();
    }
  }

  static final KeyTable<Load> TABLE = new KeyTable<>("load");
  private static final StoredKeys<Load> STORED =
      new StoredKeys<>(TABLE, load -> load.format.keys());

  static final Type<String> PATH =
      Type.text(
          "path",
          path -> PathPattern.isValid(CopyKeys.withoutReferences(path)),
          "a relative path, a pattern or a location");

  static final Type<String> CONNECTION =
      Type.text("text", Bounds::isName, "the name of a connection");
  static final Type<String> FORMATS =
      Type.oneOf(Stream.of(FileKind.values()).map(FileKind::word).toList());

  private static final int COLUMNS_MAX = 2_000;
  private static final int NAME_BYTES_MAX = 512;
  private static final int SKIP_MAX = 1_000_000;
  private static final int FOOTER_MAX = 1_000;
  private static final Pattern TYPE =
      Pattern.compile(
          "(?i)text|boolean|integer|bigint|double|date|time|timestamp|timestamptz|uuid|json|decimal\\((\\d{1,2}), ?(\\d{1,2})\\)");
  private static final String TYPE_NAMES =
      "text, boolean, integer, bigint, double, decimal(DIGITS,SCALE), date, time, timestamp, timestamptz, uuid or json";

  private static final Key<Load, String> FILE =
      TABLE
          .key(
              "file",
              PATH,
              "An asset, an upstream artifact or a [location](../guides/remote-files.md#locations). It can be a pattern, or refer to a [list of files](../guides/remote-files.md#lists-of-files).")
          .required()
          .from(Load::file);

  static {
    STORED.text(
        Name.FORMAT,
        FORMATS,
        "The format of files whose names do not show it, such as `.txt` or `.dat`.");
    STORED.flag(
        Name.HIVE,
        "`true` reads a [directory of Spark or Hive](copying.md#directories-of-spark-and-hive), with its partition columns. `false` only turns off the warning about them.");
    STORED.flag(
        Name.ALLOW_EMPTY,
        "`true` takes a pattern without matches, or a missing or blank file, as an [empty input](copying.md#empty-input).");
    STORED.flag(
        Name.PARTIAL, "`true` turns off the warning that the list in `items` has more pages.");
    STORED.text(
        Name.NAME_COLUMN,
        Type.text(NAME_BYTES_MAX),
        "Adds a column of this name, with each file's path below the pattern's directory.");
    STORED.text(
        Name.TIME_COLUMN,
        Type.text(NAME_BYTES_MAX),
        "Adds a column of this name, with each file's modification time. In a merge, the [newest file's row wins](copying.md#file-names-and-times).");
    STORED.flag(
        Name.ONCE,
        "With `mode: append`, `true` skips the [files that were appended before](../guides/remote-files.md#corrections-and-repeated-files). `false` appends them again without a warning.");
    STORED.text(
        Name.DECRYPT,
        CONNECTION,
        "The [`pgp` connection](../guides/remote-files.md#zip-and-pgp) that decrypts the files.");
    STORED.text(
        Name.MEMBER,
        Type.text(NAME_BYTES_MAX),
        "A pattern for the members of zip archives to load. Default: all.");
    STORED.text(
        Name.EXPAND_MAX,
        Type.text("size", text -> ByteSizes.parse(text).isPresent(), ByteSizes.FORM),
        "The size to which a zip archive or an encrypted file may expand. Default: 100 times its size, and at least 1GiB.");
  }

  private static final Key<Load, String> DELIMITER =
      TABLE
          .key(
              "delimiter",
              delimiters(LoadKeys::hasReference),
              "The character between the fields of a CSV or TSV file, or `tab`.")
          .from(load -> load.format.delimiter().replace("\t", "tab"));
  private static final Key<Load, String> ENCODING =
      TABLE
          .key(
              "encoding",
              encodings(LoadKeys::hasReference, _ -> true),
              "The encoding of a file that is not UTF-8 or UTF-16, such as `windows-1252`.")
          .from(load -> load.format.encoding());
  private static final Key<Load, String> DECIMAL =
      TABLE
          .key(
              "decimal",
              decimals(LoadKeys::hasReference),
              "The decimal separator: `\".\"` or `\",\"`. The other one can separate thousands.")
          .from(load -> load.format.decimal());
  private static final Key<Load, List<String>> DATE_FORMAT =
      TABLE
          .key(
              "date-format",
              Type.oneOrMore(
                  each -> hasReference(each.text()) || FileFormat.isDateFormat(each.text()),
                  "formats with a year, a month and a day, such as \"%d.%m.%Y\" or \"%m/%d/%Y %I:%M %p\""),
              "How dates and timestamps are written if not in ISO 8601, with the [directives](copying.md#dates) of `strptime`.")
          .from(load -> load.format.dateFormats());
  private static final Key<Load, Integer> SKIP =
      TABLE
          .key(
              "skip",
              Type.integer(0, SKIP_MAX),
              "The number of lines before the header, or before the first row with `names`.")
          .alwaysWritten()
          .from(load -> load.format.skip() == FileFormat.FIND_HEADER ? null : load.format.skip());
  private static final Key<Load, List<String>> NAMES =
      TABLE
          .key(
              "names",
              Type.texts(Type.SCALAR, COLUMNS_MAX, NAME_BYTES_MAX, "[item, price]"),
              "The names of the columns, for a file without a header.")
          .from(load -> load.format.names());
  private static final Key<Load, Map<String, String>> TYPES =
      TABLE
          .key(
              "types",
              types(),
              "Types by column name, instead of those that the values suggest: "
                  + TYPE_NAMES
                  + ". The name `\"*\"` stands for all other columns, and `types: text` loads every column as text.")
          .from(load -> load.format.types());
  private static final Key<Load, String> SHEET =
      TABLE
          .key("sheet", Type.text(NAME_BYTES_MAX), "The sheet of a workbook that has several.")
          .from(load -> load.isJson() ? null : load.format.sheet());
  private static final Key<Load, String> ITEMS =
      TABLE
          .key(
              "items",
              Type.text(NAME_BYTES_MAX),
              "The field of a `.json` file that has the list of rows, such as `data.orders`.")
          .from(load -> load.isJson() ? load.format.sheet() : null);
  private static final Key<Load, String> RANGE =
      TABLE
          .key(
              "range",
              Type.text(
                  "text",
                  text -> text.matches("[A-Z]{1,3}[1-9]\\d{0,6}:[A-Z]{1,3}([1-9]\\d{0,6})?"),
                  "cells such as B3:F200, or B3:F for all rows from the third"),
              "The cells of a sheet that hold the header and the rows, such as `B3:F200`, or `B3:F` without a last row.")
          .from(load -> load.format.options().range());
  private static final Key<Load, Integer> FOOTER =
      TABLE
          .key(
              "footer",
              Type.integer(0, FOOTER_MAX),
              "The number of lines after the last row, such as totals and notes. Empty lines do not count. `0` loads every line.")
          .alwaysWritten()
          .from(
              load ->
                  load.format.options().footer() == LoadOptions.FIND_FOOTER
                      ? null
                      : load.format.options().footer());
  private static final Key<Load, List<String>> COLUMNS =
      TABLE
          .key(
              "columns",
              Type.texts(Type.SCALAR, COLUMNS_MAX, NAME_BYTES_MAX, "[item, price]"),
              "The columns of the file to load. Default: all.")
          .from(load -> load.format.options().columns());
  private static final Key<Load, Map<String, String>> RENAME =
      TABLE
          .key(
              "rename",
              byColumn(
                  name -> !name.isBlank() && Bounds.bytes(name) <= NAME_BYTES_MAX, "new names"),
              "New names by the file's column names. `types` and `merged` use the new ones.")
          .from(load -> load.format.options().rename());
  private static final Key<Load, List<String>> NULLS =
      TABLE
          .key(
              "nulls",
              Type.oneOrMore(
                  text -> !text.isNull() && Bounds.bytes(text.text()) <= NAME_BYTES_MAX,
                  "texts such as NA; write \"NULL\" in quotes"),
              "The texts that mean NULL in every column, such as `[NA, \"NULL\", \"#N/A\"]`.")
          .from(load -> load.format.options().nulls());
  private static final Key<Load, Map<String, String>> MERGED =
      TABLE
          .key(
              "merged",
              byColumn(List.of(LoadOptions.REPEAT, LoadOptions.ONCE)::contains, "repeat or once"),
              "By column name, whether a number that is [merged across rows](copying.md#workbooks) is in each row (`repeat`) or in the first (`once`).")
          .from(load -> load.format.options().merged());
  private static final Key<Load, Boolean> SHORT_ROWS =
      TABLE
          .key(
              "short-rows",
              Type.BOOLEAN,
              "Whether a line may lack its last fields, which are then NULL.")
          .from(load -> load.format.options().shortRows());
  private static final Key<Load, LoadOptions.Quotes> QUOTES =
      TABLE
          .key(
              "quotes",
              Type.oneOf(List.of(LoadOptions.Quotes.values())),
              "How a field contains a quote: `doubled` as `\"\"`, or after a `backslash`. With `none`, quotes are ordinary characters.")
          .byDefault(LoadOptions.Quotes.DOUBLED)
          .from(load -> load.format.options().quotes());

  private LoadKeys() {}

  private static boolean hasReference(String text) {
    return Bounds.bytes(text) <= NAME_BYTES_MAX && text.matches(".*\\$\\{.+}.*");
  }

  /** {@code others} accepts further texts. */
  static Type<String> delimiters(Predicate<String> others) {
    return Type.text(
        "text", others.or(FileFormat::isDelimiter), "one character such as \";\", or tab");
  }

  static Type<String> decimals(Predicate<String> others) {
    return Type.text("text", others.or(text -> text.matches("[.,]")), "\".\" or \",\"");
  }

  static Type<String> encodings(Predicate<String> others, Predicate<Charset> usable) {
    return Type.text(
        "text",
        others.or(
            name ->
                FileFormat.isEncodingName(name)
                    && Charset.isSupported(name)
                    && usable.test(Charset.forName(name))),
        "the name of an encoding, such as windows-1252, iso-8859-2 or shift_jis");
  }

  private static Type<Map<String, String>> types() {
    Type<Map<String, String>> named =
        byColumn(
            LoadKeys::isType, TYPE_NAMES + "; inside braces, write \"decimal(10,2)\" in quotes");
    return Type.anyOf(named, Type.oneOf(List.of("text")))
        .as(
            Map.of(),
            (fields, key) ->
                fields.node(key).orElseThrow() instanceof YamlNode.Scalar all
                        && all.text().equals("text")
                    ? Optional.of(Map.of(FileFormat.OTHER_COLUMNS, "text"))
                    : named.parser().apply(fields, key));
  }

  private static Type<Map<String, String>> byColumn(Predicate<String> isValue, String form) {
    return Type.STRING
        .map()
        .as(
            Map.of(),
            (fields, key) -> {
              Map<String, String> values = new TreeMap<>();
              boolean valid = false;
              if (fields.node(key).orElseThrow() instanceof YamlNode.Mapping map) {
                valid = map.entries().size() <= COLUMNS_MAX;
                for (YamlNode.Entry entry : map.entries()) {
                  String value = entry.value().text();
                  valid &=
                      isValue.test(value) && Bounds.bytes(entry.key().text()) <= NAME_BYTES_MAX;
                  values.put(entry.key().text(), value);
                }
              }
              if (!valid) {
                fields.report(key, ErrorCode.JOB_INVALID_VALUE, "must map column names to " + form);
              }
              return valid ? Optional.of(values) : Optional.empty();
            });
  }

  private static boolean isType(String text) {
    Matcher type = TYPE.matcher(text);
    return type.matches()
        && (type.group(1) == null
            || Math.max(1, Integer.parseInt(type.group(2))) <= Integer.parseInt(type.group(1)));
  }

  /** Reads {@code load}, a path or a map. The file name is empty if the key is absent. */
  static Load read(Fields task) {
    Load load = parse(task);
    if (!load.file.isEmpty()
        && !Location.isUrl(load.file)
        && !load.format.mayRead(CopyKeys.withoutReferences(load.file))) {
      TaskKeys.LOAD.reject(task, "must be the name of a " + FileKind.EXTENSIONS + FileKind.ADVICE);
    }
    return load;
  }

  private static Load parse(Fields task) {
    if (!(TaskKeys.LOAD.node(task).orElse(null) instanceof YamlNode.Mapping)) {
      String name = TaskKeys.LOAD.name();
      return new Load(
          task.has(name) ? PATH.parser().apply(task, name).orElse("") : "", FileFormat.NONE);
    }
    Fields map = TABLE.open(task, TaskKeys.LOAD);
    String file = FILE.get(map);
    FileKeys keys = STORED.read(map);
    FileFormat.NONE.withKeys(keys).kindOf(file).ifPresent(kind -> rejectUnused(kind, map, keys));
    if (RANGE.isIn(map) && SKIP.isIn(map)) {
      SKIP.reject(map, "cannot be used with " + RANGE + ", whose first row is the header");
    }
    return new Load(
        file,
        new FileFormat(
                FileFormat.delimiterOf(DELIMITER.get(map)),
                ENCODING.get(map),
                DECIMAL.get(map),
                DATE_FORMAT.get(map),
                SKIP.find(map).orElse(FileFormat.FIND_HEADER),
                NAMES.get(map),
                TYPES.get(map),
                (ITEMS.isIn(map) ? ITEMS : SHEET).get(map),
                new LoadOptions(
                    NULLS.get(map),
                    FOOTER.find(map).orElse(LoadOptions.FIND_FOOTER),
                    RANGE.get(map),
                    COLUMNS.get(map),
                    RENAME.get(map),
                    MERGED.get(map),
                    SHORT_ROWS.get(map),
                    QUOTES.get(map),
                    false),
                keys)
            .withReferences());
  }

  private static void rejectUnused(FileKind kind, Fields map, FileKeys keys) {
    List<Key<Load, ?>> unused =
        switch (kind) {
          case CSV, TSV -> List.of(SHEET, ITEMS, RANGE, MERGED);
          case JSON ->
              List.of(DELIMITER, SKIP, NAMES, SHEET, RANGE, FOOTER, MERGED, SHORT_ROWS, QUOTES);
          case JSON_LINES ->
              List.of(
                  DELIMITER, SKIP, NAMES, SHEET, ITEMS, RANGE, FOOTER, MERGED, SHORT_ROWS, QUOTES);
          case XLSX -> List.of(DELIMITER, ENCODING, ITEMS, SHORT_ROWS, QUOTES);
          case PARQUET ->
              TABLE.keys().stream()
                  .filter(key -> !key.equals(FILE) && !STORED.contains(key))
                  .filter(key -> !key.equals(TYPES) || !keys.isOn(Name.HIVE))
                  .toList();
        };
    unused.stream()
        .filter(key -> key.isIn(map))
        .forEach(key -> key.reject(map, "does not apply to this type of file"));
  }

  static @Nullable Object write(TaskSpec task) {
    if (!(task.action() instanceof Action.Copy copy) || !copy.loadsFile()) {
      return null;
    }
    FileFormat format = task.get(TaskOption.FILE_FORMAT).withInference(false);
    return format.equals(FileFormat.NONE)
        ? copy.target().load()
        : TABLE.write(new Load(copy.target().load(), format));
  }
}
