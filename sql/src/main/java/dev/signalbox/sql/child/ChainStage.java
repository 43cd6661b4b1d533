package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.spi.Extensions;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Workdir;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** This process's part of a SQL script that is split into tasks at its TO RUN statements. */
final class ChainStage {
  private final RunStage stage;
  private final Map<String, String> env;

  /** The directory for files exchanged with the TO RUN container. */
  private final Path files;

  private ChainStage(RunStage stage, Map<String, String> env, Path files) {
    this.stage = stage;
    this.env = env;
    this.files = files;
  }

  /** Changes to the script's working directory. Empty if the script was not split. */
  static Optional<ChainStage> enter(Map<String, String> env, Workdir workdir)
      throws RejectedException {
    Optional<RunStage> stage = RunStage.in(env);
    if (stage.isEmpty()) {
      return Optional.empty();
    }
    Path files = Path.of(workdir.current());
    workdir.change(env.getOrDefault(RunStage.WORKDIR_VARIABLE, workdir.current()));
    return Optional.of(new ChainStage(stage.get(), env, files));
  }

  /** The statements of this stage, given the numbers of the program's TO RUN statements. */
  OrderRunner.Range range(List<Integer> runs) throws RejectedException {
    int before = stage.runs();
    boolean exchanges = stage.kind() != RunStage.Kind.SQL;
    if (before + (exchanges ? 1 : 0) > runs.size()) {
      throw new RejectedException(
          ErrorCode.SQL_INVALID_INPUT, RunStage.VARIABLE + " does not fit the program.");
    }
    if (exchanges) {
      return new OrderRunner.Range(runs.get(before), runs.get(before));
    }
    return new OrderRunner.Range(
        before == 0 ? 1 : runs.get(before - 1) + 1,
        before == runs.size() ? Integer.MAX_VALUE : runs.get(before) - 1);
  }

  /** The task outputs of the earlier stages. If names collide, the later stage wins. */
  Map<String, String> earlierOutputs(Map<String, String> params) {
    Map<String, String> outputs = new TreeMap<>();
    for (String task : env.getOrDefault(RunStage.EARLIER_VARIABLE, "").split(",", -1)) {
      String prefix = "tasks." + task + ".";
      params.forEach(
          (name, value) -> {
            if (name.startsWith(prefix)) {
              outputs.put(name.substring(prefix.length()), value);
            }
          });
    }
    return outputs;
  }

  long run(ExtendedStatement.Run statement, ExtendedSql.Context context)
      throws SQLException, IOException {
    Path input = files.resolve(env.getOrDefault(RunStage.INPUT_VARIABLE, ""));
    if (stage.kind() == RunStage.Kind.EXPORT) {
      return Extensions.require(TableFiles.class).exportRows(statement, input, context);
    }
    List<Path> outputs =
        Stream.of(env.getOrDefault(RunStage.OUTPUT_VARIABLE, "").split(",", -1))
            .filter(name -> !name.isEmpty())
            .map(files::resolve)
            .toList();
    long rows = Extensions.require(TableFiles.class).importTables(statement, outputs, context);
    // Delete the exchanged files, or every later task of the run would receive them.
    Files.deleteIfExists(input);
    for (Path output : outputs) {
      Files.delete(output);
    }
    return rows;
  }
}
