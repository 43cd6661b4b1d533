package dev.signalbox.cli.command.ui;

import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts the user's browser. No shell is involved. */
record BrowserProgram(ProcessContext context) {
  /** Does nothing on a machine without a display, unless BROWSER is set. */
  void open(String url) {
    String chosen = context.variable("BROWSER", "");
    if (chosen.isEmpty() && System.getProperty("os.name", "").startsWith("Mac")) {
      chosen = "open";
    }
    if (chosen.isEmpty()
        && context.variable("DISPLAY", context.variable("WAYLAND_DISPLAY", "")).isEmpty()) {
      return;
    }
    String candidates = chosen.isEmpty() ? "xdg-open" : chosen;
    Stream.of(candidates.split(":", -1))
        .flatMap(candidate -> command(candidate.strip(), url).stream())
        .findFirst()
        .ifPresentOrElse(this::start, () -> failed(candidates + " was not found"));
  }

  /** A candidate is a program, or a program and arguments in which %s stands for the URL. */
  private Optional<List<String>> command(String candidate, String url) {
    List<String> words =
        find(candidate).isPresent() ? List.of(candidate) : List.of(candidate.split(" +", -1));
    return find(words.getFirst())
        .map(
            program -> {
              List<String> command = new ArrayList<>(List.of(program));
              words.stream().skip(1).forEach(word -> command.add(word.replace("%s", url)));
              if (!candidate.contains("%s")) {
                command.add(url);
              }
              return command;
            });
  }

  private Optional<String> find(String program) {
    Stream<Path> places =
        program.contains("/")
            ? Stream.of(context.directory())
            : Stream.of(context.variable("PATH", "").split(":", -1))
                .filter(directory -> !directory.isEmpty())
                .map(Path::of);
    return places
        .map(directory -> directory.resolve(program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .map(Path::toString)
        .findFirst();
  }

  private void start(List<String> command) {
    // Use setsid, so that Ctrl-C in this terminal does not close the browser.
    List<String> detached = Stream.concat(find("setsid").stream(), command.stream()).toList();
    try {
      new ProcessBuilder(detached)
          .redirectInput(new File("/dev/null"))
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      failed(String.valueOf(e.getMessage()));
    }
  }

  private void failed(String reason) {
    Session.say(context, "cannot start a browser (" + reason + "); open the URL yourself");
  }
}
