package dev.signalbox.server.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.SpecCodec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Submission;
import dev.signalbox.rows.sql.SqlMessage;
import dev.signalbox.sql.lineage.JobTables;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.SqlToken;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes submitted code by hashes and names. Arguments, literals and values are left out,
 * because users write passwords into them.
 */
final class CodeSummary {
  private static final int TASKS_MAX = 10;

  /** Bounds parsing, which may run on a network event loop. */
  private static final int SQL_CHARS_MAX = 16 * 1024;

  private static final Pattern PROGRAM = Pattern.compile("[\\w./+-]{1,100}");
  private static final Set<String> SQL_VERBS =
      Set.of(
          "ALTER ANALYZE ATTACH BEGIN CALL COMMIT COPY CREATE DELETE DESCRIBE DO DROP EXECUTE EXPLAIN EXPORT FROM GRANT INSERT INSTALL LOAD MERGE PRAGMA REPLACE REVOKE ROLLBACK SELECT SET SHOW TRUNCATE UPDATE USE VACUUM VALUES WITH"
              .split(" ", -1));

  private CodeSummary() {}

  static Map<String, String> of(Submission submission) {
    JobSpec job = submission.spec();
    ByteWriter encoded = new ByteWriter(256);
    SpecCodec.write(job, encoded);
    Map<String, String> details = new TreeMap<>();
    details.put(
        "sha256", Hashes.sha256Hex(encoded.map(submission.values().encoded()).toByteArray()));
    details.put("job", Details.withoutCredentials(job.name()));
    details.put("tasks", Integer.toString(job.allTasks().size()));
    for (Map.Entry<String, TaskSpec> named : tasks(job, "").limit(TASKS_MAX).toList()) {
      TaskSpec task = named.getValue();
      details.put("summary." + named.getKey(), Details.withoutCredentials(summary(task)));
      String text = text(task.action());
      if (!text.isEmpty()) {
        details.put("sha256." + named.getKey(), Hashes.sha256Hex(text.getBytes(UTF_8)));
      }
    }
    return details;
  }

  /** The tasks by their names in a run, with those of each inline job in place of its caller. */
  private static Stream<Map.Entry<String, TaskSpec>> tasks(JobSpec job, String prefix) {
    return job.tasks().stream()
        .flatMap(
            task ->
                task.inlineJob()
                    .map(inline -> tasks(inline, prefix + task.name() + "."))
                    .orElseGet(() -> Stream.of(Map.entry(prefix + task.name(), task))));
  }

  /** Summarizes a chunk of SQL session input: a whole statement, or part of a large one. */
  static Map<String, String> ofSqlInput(byte[] chunk, String source) {
    int head = Math.min(chunk.length, Integer.BYTES + 1);
    String text = new String(chunk, head, chunk.length - head, UTF_8);
    if (Arrays.equals(chunk, SqlMessage.statement(text).toBytes())) {
      return Map.of(
          "sha256",
          Hashes.sha256Hex(text.getBytes(UTF_8)),
          "summary",
          Details.withoutCredentials(sql(text, source)));
    }
    return Map.of(
        "sha256",
        Hashes.sha256Hex(chunk),
        "summary",
        Arrays.equals(chunk, SqlMessage.CANCEL.toBytes()) ? "cancel" : chunk.length + " bytes");
  }

  private static String text(Action action) {
    return switch (action) {
      case Action.Script script -> script.text();
      case Action.Database database -> database.sql().text();
      default -> ActionCodec.command(action).map(argv -> String.join("\0", argv) + "\0").orElse("");
    };
  }

  private static String summary(TaskSpec task) {
    String action =
        switch (task.action()) {
          case Action.Command command -> "command " + program(command.argv().stream());
          case Action.Sync _ -> "command " + Action.Sync.PROGRAM;
          case Action.Script script ->
              "script "
                  + program(
                      script
                          .text()
                          .lines()
                          .map(String::strip)
                          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                          .map(line -> line.split("[\\s;]", 2)[0]));
          case Action.Database database ->
              task.files().sqlFile().isEmpty()
                  ? sql(database.sql().text(), database.sql().datasource())
                  : "sql file " + task.files().sqlFile();
          case Action.JobCall job -> "job " + job.name();
          default -> task.action().kind();
        };
    String source = PolicyCheck.dataSource(Datasource.of(task));
    return action
        + (source.isEmpty() ? "" : "; datasource " + source)
        + (task.container().isNone() ? "" : "; image " + task.container().image())
        + (task.input() ? "; with input" : "");
  }

  /** The first word, if it looks like a program name and not, say, PASSWORD=value. */
  private static String program(Stream<String> words) {
    return words.findFirst().filter(PROGRAM.asMatchPredicate()).orElse("…");
  }

  private static String sql(String whole, String source) {
    String text = Bounds.cut(whole, SQL_CHARS_MAX);
    Optional<Dialect> dialect = Dialect.named(PolicyCheck.dataSource(source).replace(":", ""));
    Dialect syntax = dialect.orElse(Dialect.DUCKDB);
    String verbs =
        Splitter.split(text, syntax).statements().stream()
            .flatMap(statement -> SqlToken.first(statement.part().text(), syntax, 1).stream())
            .map(token -> SQL_VERBS.contains(token.upper()) ? token.upper() : "other")
            .distinct()
            .collect(Collectors.joining(","));
    // Wraps the SQL in a dummy job to find the tables that it reads and writes. Uses the default
    // data source, because the reported dataset names are then plain table names.
    JobSpec job = JobSpec.of("sql", TaskSpec.of("sql", new Action.Sql(text, Datasource.DEFAULT)));
    DatasetUse tables =
        JobTables.addTo(job, _ -> dialect, _ -> "").tasks().getFirst().get(TaskOption.TABLES);
    return ("sql " + verbs).strip()
        + (text.length() < whole.length() ? ",…" : "")
        + listed("writes", tables.produces())
        + listed("reads", tables.reads());
  }

  private static String listed(String label, List<String> names) {
    return names.isEmpty() ? "" : "; " + label + " " + String.join(",", names);
  }
}
