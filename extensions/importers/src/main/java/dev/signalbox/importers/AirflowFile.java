package dev.signalbox.importers;

import dev.signalbox.cli.source.ImportedSources;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.yaml.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job file, with the header by which a later import detects edits.
 *
 * @param dag the id of the source DAG; empty if the file has no header
 * @param checksum the checksum of the body at the time of the import
 */
record AirflowFile(String text, String dag, String checksum, String body) {
  private static final String HEADER = "# Imported from the Airflow DAG %s, checksum %s";
  private static final Pattern HEADER_LINE =
      Pattern.compile("(?m)^" + HEADER.formatted("(.+)", "(\\w+)") + "\n");
  private static final int CHECKSUM_CHARS = 16;

  static AirflowFile of(AirflowTranslation.Dag dag) {
    String body = dag.text().replace("\r\n", "\n");
    return parse(HEADER.formatted(Cells.printable(dag.id()), checksumOf(body)) + "\n" + body);
  }

  /** The text with this comment after the header, in place of any earlier list of sources. */
  String withSources(String comment) {
    Matcher header = HEADER_LINE.matcher(ImportedSources.without(text));
    return header.replaceFirst(line -> Matcher.quoteReplacement(line.group() + comment));
  }

  /** Normalizes line endings and encoding, so that changes by editors or git are not edits. */
  static AirflowFile read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = TextEncoding.toUtf8(in.readNBytes(2 * JobFile.BYTES_MAX));
      return parse(
          new String(bytes, StandardCharsets.UTF_8)
              .replaceFirst("^\ufeff", "")
              .replace("\r\n", "\n"));
    }
  }

  private static AirflowFile parse(String text) {
    Matcher header = HEADER_LINE.matcher(text);
    return header.find()
        ? new AirflowFile(
            text,
            header.group(1),
            header.group(2),
            ImportedSources.without(header.replaceFirst("")))
        : new AirflowFile(text, "", "", text);
  }

  boolean isEdited() {
    return !checksum.equals(checksumOf(body));
  }

  private static String checksumOf(String body) {
    return Hashes.sha256Hex(body.getBytes(StandardCharsets.UTF_8)).substring(0, CHECKSUM_CHARS);
  }
}
