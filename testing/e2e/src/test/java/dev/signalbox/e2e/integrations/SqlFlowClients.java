package dev.signalbox.e2e.integrations;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** The released SQLFlow clients, unchanged, each in a virtual environment of its own. */
public final class SqlFlowClients {
  /** The package names of the clients. */
  public static final List<String> ALL = List.of("sqlflow", "sqlflowcli");

  private static final Path DIR = Launcher.root().resolve("testing/e2e/target/python");
  private static final int NO_PYTHON = 3;

  private SqlFlowClients() {}

  /** The outcome of one program, and how often the client slept between fetches. */
  public record Answer(List<Result> results, String code, String details, int sleeps) {}

  /** A result set, with each cell as its Python type and repr, such as "int 3". */
  public record Result(List<String> columns, List<List<String>> rows) {}

  /** Installs the clients if necessary. Skips the test if there is no suitable Python. */
  public static void install() throws Exception {
    Shell.Result made =
        Shell.run("exec \"$0\" \"$1\"", script("make-clients").toString(), DIR.toString());
    Assumptions.assumeTrue(
        made.exitCode() != NO_PYTHON, "SQLFlow's clients are not tried: " + made.output().strip());
    if (made.exitCode() != 0) {
      throw new IOException("the SQLFlow clients could not be installed: " + made.output());
    }
  }

  private static Path script(String name) {
    return Launcher.root().resolve("testing/e2e/python").resolve(name);
  }

  /** The command that the package installs. */
  static Path command(String client) {
    return DIR.resolve(client).resolve("bin/sqlflow");
  }

  /** Runs programs one after the other in one process. */
  public static List<Answer> run(
      String client, TestServer server, String source, String... programs) throws Exception {
    return run(client, server, Map.of("SQLFLOW_DATASOURCE", source), programs);
  }

  public static List<Answer> run(
      String client, TestServer server, Map<String, String> variables, String... programs)
      throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            DIR.resolve(client).resolve("bin/python").toString(),
            script("run_programs.py").toString(),
            server.address());
    builder.environment().putAll(variables);
    Path errors = Files.createTempFile("sqlflow", ".err");
    Process process = builder.redirectError(errors.toFile()).start();
    try {
      List<Answer> answers = new ArrayList<>();
      try (var in = process.outputWriter(StandardCharsets.UTF_8)) {
        for (String program : programs) {
          Value text = Value.newBuilder().setStringValue(program).build();
          in.write(JsonFormat.printer().print(text) + "\n");
        }
      }
      // Keep only JSON lines, because the clients also print the program's log to stdout.
      process
          .inputReader(StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("{"))
          .forEach(line -> answers.add(read(line)));
      if (!process.waitFor(20, TimeUnit.SECONDS) || answers.size() != programs.length) {
        throw new IOException(Files.readString(errors));
      }
      return answers;
    } finally {
      process.destroyForcibly();
      Files.delete(errors);
    }
  }

  private static Answer read(String line) {
    try {
      Struct.Builder json = Struct.newBuilder();
      JsonFormat.parser().merge(line, json);
      List<Result> results = new ArrayList<>();
      for (Value result : field(json, "results").getListValue().getValuesList()) {
        Struct.Builder fields = result.getStructValue().toBuilder();
        results.add(
            new Result(
                strings(field(fields, "columns").getListValue()),
                field(fields, "rows").getListValue().getValuesList().stream()
                    .map(row -> strings(row.getListValue()))
                    .toList()));
      }
      return new Answer(
          results,
          field(json, "code").getStringValue(),
          field(json, "details").getStringValue(),
          (int) field(json, "sleeps").getNumberValue());
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Value field(Struct.Builder json, String name) {
    return json.getFieldsOrDefault(name, Value.getDefaultInstance());
  }

  private static List<String> strings(ListValue values) {
    return values.getValuesList().stream().map(Value::getStringValue).toList();
  }
}
