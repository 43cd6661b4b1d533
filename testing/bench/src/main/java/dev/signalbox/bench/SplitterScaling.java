package dev.signalbox.bench;

import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Checks that the SQL splitter takes linear time, even on tokens that need lookahead. */
final class SplitterScaling {
  private static final String PIECES = "sql/src/test/resources/lookahead-pieces.txt";

  private SplitterScaling() {}

  static List<Figure> worst() throws IOException {
    return List.of(
        Files.readAllLines(Path.of(System.getProperty("signalbox.home"), PIECES)).stream()
            .map(quoted -> quoted.substring(1, quoted.length() - 1).translateEscapes())
            .map(
                piece ->
                    Scaling.figure(
                        "split_character", 2_000, 100_000, size -> nsPerCharacter(piece, size)))
            .max(Comparator.comparingDouble(Figure::ratio))
            .orElseThrow());
  }

  private static double nsPerCharacter(String piece, int size) {
    String program = piece.repeat(size / piece.length());
    long startNs = System.nanoTime();
    for (Dialect dialect : Dialect.values()) {
      Splitter.split(program, dialect);
      Splitter.split("create procedure p() begin " + program, dialect);
    }
    return (System.nanoTime() - startNs) / (2.0 * size * Dialect.values().length);
  }
}
