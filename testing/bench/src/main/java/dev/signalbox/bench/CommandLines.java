package dev.signalbox.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Times CLI commands from start to exit, with {@code nomad --help} as the baseline. */
final class CommandLines {
  private static final Rounds ROUNDS = Main.SHORT ? new Rounds(0, 1) : new Rounds(2, 21);

  /** A CLI command to time, with its target as a multiple of Nomad's time. */
  private record Line(String name, double ratioMax, List<String> arguments) {}

  private CommandLines() {}

  static List<Figure> all() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      String run = server.blocking().run(BenchServer.command("default", "true")).getId();
      String address = server.address();
      return figures(
          List.of(
              new Line("cli_help", 1.5, List.of("--help")),
              new Line("cli_version", 1.5, List.of("--version")),
              new Line("cli_list", 3, List.of("list", "--server", address)),
              new Line("cli_status", 3, List.of("status", "--server", address, run)),
              new Line("cli_job_list", 3, List.of("job", "list", "--server", address))));
    }
  }

  private static List<Figure> figures(List<Line> lines) throws Exception {
    List<ProcessBuilder> programs = new ArrayList<>();
    lines.forEach(line -> programs.add(Build.current().command(line.arguments())));
    Optional<String> nomad = NomadScheduler.program();
    nomad.ifPresent(program -> programs.add(new ProcessBuilder(program, "--help")));
    double[] ms = ROUNDS.medians(programs, CommandLines::timeMs);
    double nomadMs = nomad.isPresent() ? ms[lines.size()] : 0;
    String baselineIs = nomad.isPresent() ? "nomad --help" : NomadScheduler.MISSING;
    List<Figure> figures = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Line line = lines.get(i);
      String aim = nomad.isPresent() ? "<= " + line.ratioMax() + " times" : "none";
      boolean met = nomad.isEmpty() || ms[i] <= line.ratioMax() * nomadMs;
      figures.add(new Figure(line.name(), ms[i], "ms", nomadMs, baselineIs, aim, met));
    }
    return figures;
  }

  private static double timeMs(ProcessBuilder program) throws Exception {
    long beganNs = System.nanoTime();
    Build.output(program);
    return (System.nanoTime() - beganNs) / 1e6;
  }
}
