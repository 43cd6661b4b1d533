package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.text.Quoting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a job says about the file that it loads. The reader decides each empty setting from the
 * file's content.
 *
 * @param decimal the decimal separator: a point or a comma
 * @param dateFormats patterns as in {@code strptime}, besides ISO 8601
 * @param skip the number of lines before the header, or {@link #FIND_HEADER}
 * @param names the columns of a file without a header
 * @param types SQL types by column name
 * @param sheet the part with the rows: a workbook's sheet, or a JSON file's field
 */
public record FileFormat(
    String delimiter,
    String encoding,
    String decimal,
    List<String> dateFormats,
    int skip,
    List<String> names,
    Map<String, String> types,
    String sheet,
    LoadOptions options,
    FileKeys keys) {
  public static final int FIND_HEADER = -1;
  public static final FileFormat NONE =
      new FileFormat(
          "",
          "",
          "",
          List.of(),
          FIND_HEADER,
          List.of(),
          Map.of(),
          "",
          LoadOptions.NONE,
          FileKeys.NONE);

  /** In {@link #types}, stands for the columns that it does not name. */
  public static final String OTHER_COLUMNS = "*";

  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field OPTIONS = FIELDS.field(1, Feature.LOAD_OPTIONS);
  private static final TaggedFields.Field KEYS = FIELDS.field(2, Feature.FILE_SELECTION);

  public FileFormat {
    dateFormats = List.copyOf(dateFormats);
    names = List.copyOf(names);
    types = Bounds.copy(types);
  }

  public FileFormat withDelimiter(String other) {
    return new FileFormat(
        other, encoding, decimal, dateFormats, skip, names, types, sheet, options, keys);
  }

  public FileFormat withEncoding(String other) {
    return new FileFormat(
        delimiter, other, decimal, dateFormats, skip, names, types, sheet, options, keys);
  }

  public FileFormat withSkip(int other) {
    return new FileFormat(
        delimiter, encoding, decimal, dateFormats, other, names, types, sheet, options, keys);
  }

  public FileFormat withNames(List<String> other) {
    return new FileFormat(
        delimiter, encoding, decimal, dateFormats, skip, other, types, sheet, options, keys);
  }

  public FileFormat withTypes(Map<String, String> other) {
    return new FileFormat(
        delimiter, encoding, decimal, dateFormats, skip, names, other, sheet, options, keys);
  }

  public FileFormat withSheet(String other) {
    return new FileFormat(
        delimiter, encoding, decimal, dateFormats, skip, names, types, other, options, keys);
  }

  public FileFormat withOptions(LoadOptions other) {
    return new FileFormat(
        delimiter, encoding, decimal, dateFormats, skip, names, types, sheet, other, keys);
  }

  public FileFormat withKeys(FileKeys other) {
    return new FileFormat(
        delimiter, encoding, decimal, dateFormats, skip, names, types, sheet, options, other);
  }

  public static boolean isDelimiter(String text) {
    return text.matches("tab|\\\\t|[^\"\\r\\n\\p{Alnum}\\x00\\x{10000}-\\x{10ffff}]");
  }

  /** The character that a value of the key {@code delimiter} stands for. */
  public static String delimiterOf(String text) {
    return text.matches("tab|\\\\t") ? "\t" : text;
  }

  public static boolean isEncodingName(String text) {
    return text.matches("\\p{Alnum}[\\w.:+-]{0,40}");
  }

  public static boolean isDateFormat(String pattern) {
    return pattern.length() <= 100
        && pattern.matches("(%[YymdHIMSfbBpz%]|[^%])+")
        && Stream.of("[Yy]", "[mbB]", "d").allMatch(part -> pattern.matches(".*%" + part + ".*"))
        && pattern.contains("%I") == pattern.contains("%p")
        && (pattern.matches(".*%[HI].*") || !pattern.matches(".*%[MSfz].*"));
  }

  /** What is wrong with a setting. A job file cannot check the value of a reference. */
  public Optional<String> problem() {
    return Stream.of(
            invalid("delimiter", List.of(delimiter), FileFormat::isDelimiter, "one character"),
            invalid("encoding", List.of(encoding), FileFormat::isEncodingName, "an encoding"),
            invalid("decimal", List.of(decimal), text -> text.matches("[.,]"), "a point or comma"),
            invalid("date-format", dateFormats, FileFormat::isDateFormat, "a format like %d.%m.%Y"))
        .flatMap(problems -> problems)
        .findFirst();
  }

  private static Stream<String> invalid(
      String key, List<String> values, Predicate<String> valid, String form) {
    return values.stream()
        .filter(text -> !text.isEmpty() && !valid.test(text))
        .map(
            text ->
                "\"%s\" in \"load\" must be %s, not %s".formatted(key, form, Quoting.quote(text)));
  }

  private Stream<String> settings() {
    return Stream.concat(
        Stream.of(delimiter, encoding, decimal, sheet, keys.get(FileKeys.Name.MEMBER)),
        dateFormats.stream());
  }

  /**
   * Marks the format if it has references. A format that release 0.6 has stored lacks the mark, so
   * its settings stay plain text.
   */
  public FileFormat withReferences() {
    return withKeys(
        settings().anyMatch(text -> text.contains("${"))
            ? keys.with(FileKeys.Name.REFERENCES, "true")
            : keys.without(FileKeys.Name.REFERENCES));
  }

  /** The settings that may have references. */
  List<String> texts() {
    return keys.has(FileKeys.Name.REFERENCES) ? settings().toList() : List.of();
  }

  /** Changes those settings. One that becomes empty is decided from the file. */
  FileFormat map(UnaryOperator<String> change) {
    if (!keys.has(FileKeys.Name.REFERENCES)) {
      return this;
    }
    FileKeys.Name member = FileKeys.Name.MEMBER;
    return new FileFormat(
            delimiterOf(change.apply(delimiter)),
            change.apply(encoding),
            change.apply(decimal),
            dateFormats.stream().map(change).filter(text -> !text.isEmpty()).toList(),
            skip,
            names,
            types,
            change.apply(sheet),
            options,
            keys.has(member) ? keys.with(member, change.apply(keys.get(member))) : keys)
        .withReferences();
  }

  /** The format of the file at this path; empty if neither its name nor a key says it. */
  public Optional<FileKind> kindOf(String path) {
    return keys.kindOf(path, !delimiter.isEmpty());
  }

  /** Whether the format of this path's files is known, or will be once they have been found. */
  public boolean mayRead(String path) {
    return kindOf(path).isPresent()
        || keys.isOn(FileKeys.Name.HIVE)
        || keys.isZip(path)
        || keys.decrypted(path).matches("(?s).*[*?/:]");
  }

  /** The type that the job gives a column. */
  public Optional<String> typeOf(String column) {
    return types.entrySet().stream()
        .filter(type -> type.getKey().equalsIgnoreCase(column))
        .map(Map.Entry::getValue)
        .findFirst()
        .or(() -> Optional.ofNullable(types.get(OTHER_COLUMNS)));
  }

  public FileFormat withInference(boolean on) {
    return withOptions(options.withInference(on));
  }

  public void write(ByteWriter out) {
    TaggedFields tagged = new TaggedFields();
    if (!options.equals(LoadOptions.NONE)) {
      tagged.put(OPTIONS, options::write);
    }
    if (!keys.equals(FileKeys.NONE)) {
      tagged.put(KEYS, keys::write);
    }
    tagged.write(out);
    out.string(delimiter).string(encoding).string(decimal).strings(dateFormats, dateFormats.size());
    out.zigzag(skip).strings(names, names.size()).map(types).string(sheet);
  }

  public static FileFormat read(ByteReader in) {
    TaggedFields tagged = TaggedFields.read(in, FIELDS);
    return new FileFormat(
        in.string(),
        in.string(),
        in.string(),
        in.strings(),
        in.zigzagInt(),
        in.strings(),
        in.map(),
        in.string(),
        tagged.get(OPTIONS).map(LoadOptions::read).orElse(LoadOptions.NONE),
        tagged.get(KEYS).map(FileKeys::read).orElse(FileKeys.NONE));
  }
}
