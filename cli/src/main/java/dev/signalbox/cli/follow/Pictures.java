package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.Response;
import dev.signalbox.cli.rows.Rows;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.rows.output.Picture;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Removes images from the results, and saves them or tells the user how to. */
final class Pictures extends ResultFilter {

  private final Screen screen;
  private final @Nullable Path directory;

  /** By attempt, the number of the statement whose next row contains an image. */
  private final Map<Source, Integer> open = new HashMap<>();

  /** The messages about pictures, each shown after its statement's tables. */
  private final Map<Source, String> notices = new HashMap<>();

  Pictures(Results results, Screen screen, @Nullable Path directory) {
    super(results);
    this.screen = screen;
    this.directory = directory;
  }

  @Override
  public void head(Response response) {
    Head head = response.getHead();
    if (head.getColumnsCount() == 1 && head.getColumns(0).getType().equals(Picture.TYPE)) {
      open.put(Source.of(response), head.getStatement());
    } else {
      open.remove(Source.of(response));
      results.head(response);
    }
  }

  @Override
  public void rows(Response response) {
    Integer statement = open.get(Source.of(response));
    if (statement == null) {
      results.rows(response);
      return;
    }
    for (List<Value> row : Rows.of(response)) {
      if (row.getFirst() instanceof Value.Text svg) {
        String advice =
            directory == null
                ? "to save it, use: signalbox results RUN --save-pictures DIR"
                : "saved as " + save(svg.value(), file(directory, response.getTask(), statement));
        notices.put(Source.of(response), "statement " + statement + " has a picture; " + advice);
      }
    }
  }

  private static Path file(Path directory, String task, int statement) {
    return directory.resolve(task.replaceAll("[^A-Za-z0-9_-]", "_") + "-" + statement + ".svg");
  }

  private static Path save(String svg, Path file) {
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      return Files.writeString(file, svg);
    } catch (IOException e) {
      throw CliException.invalid(
          "--save-pictures", String.valueOf(file.getParent()), "a writable directory (" + e + ")");
    }
  }

  @Override
  public void end(Response response) {
    open.remove(Source.of(response));
    results.end(response);
    String notice = notices.remove(Source.of(response));
    if (notice != null) {
      screen.errLine("signalbox: " + notice);
    }
  }

  @Override
  public void attempt(Response response) {
    results.attempt(response);
  }
}
