package dev.signalbox.e2e.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ListValue;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code signalbox sql} on a real terminal. */
@Tag("slow")
@Tag("python")
class PromptTest {
  private static final String ENTER = "\r";
  private static final String CTRL_C = "\u0003";
  private static final String CTRL_D = "\u0004";
  private static final String PROMPT = "default> ";

  /** Pairs: what to type and what must be seen then. */
  private static final List<String> STEPS =
      List.of(
          "",
          PROMPT,
          "select 40 + 2" + ENTER,
          "> ",
          "as answer;" + ENTER,
          "(1 row, ",
          "",
          PROMPT,
          "create temp table mine as select 7 as seven; set variable v = 35;" + ENTER,
          "2 statements done",
          "",
          PROMPT,
          "create table cities (name varchar);" + ENTER,
          "statement 4 done",
          "",
          PROMPT,
          // The insert must run once, and later statements must not replay it.
          "insert into cities values ('Ulm');" + ENTER,
          "1 row changed",
          "",
          PROMPT,
          "select count(*) || ' city, ' || any_value(getvariable('v') + seven) from cities, mine;"
              + ENTER,
          "1 city, 42",
          "",
          PROMPT,
          "begin; delete from cities;" + ENTER,
          "1 row changed",
          "",
          PROMPT,
          "select count(*) || ' left' from cities;" + ENTER,
          "0 left",
          "",
          PROMPT,
          "rollback;" + ENTER,
          "done",
          "",
          PROMPT,
          "select count(*) || ' again' from cities;" + ENTER,
          "1 again",
          "",
          PROMPT,
          "\\d" + ENTER,
          "cities",
          "",
          PROMPT,
          "select count(*) from cit\t;" + ENTER,
          "(1 row, ",
          "",
          PROMPT,
          // The first result shows that the line was read. Before that, Ctrl-C discards the line.
          "select 'line' || ' read'; select count(*) from range(100000000000) a, range(100) b;"
              + ENTER,
          "line read",
          CTRL_C,
          "cancelled",
          "",
          PROMPT,
          "select seven || ' is still there' from mine;" + ENTER,
          "7 is still there",
          "",
          PROMPT,
          "selec 1;" + ENTER,
          "syntax error at or near \"selec\"",
          "",
          PROMPT,
          CTRL_D,
          "");

  @TempDir Path temp;

  @Test
  @Timeout(300)
  void aSessionAtThePrompt() throws Exception {
    Assumptions.assumeTrue(
        Shell.run("command -v python3").exitCode() == 0, "no python3, so nobody types");
    Path data = temp.resolve("data");
    Shell.Result typed =
        Shell.run(
            "exec python3 \"$0\" \"$@\"",
            Launcher.root().resolve("testing/e2e/python/prompt.py").toString(),
            steps(),
            Launcher.path().toString(),
            "sql",
            "--data-dir",
            data.toString());

    assertThat(typed.exitCode()).as(typed.output()).isZero();
    assertThat(typed.output()).contains("answer").contains("    42");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history(data))))
        .isEqualTo("rw-------");
    assertThat(Files.readString(history(data))).contains("insert into cities values ('Ulm');");
  }

  private static Path history(Path data) {
    return data.resolve("sql_history");
  }

  private static String steps() throws Exception {
    ListValue.Builder steps = ListValue.newBuilder();
    for (int i = 0; i < STEPS.size(); i += 2) {
      ListValue.Builder pair = ListValue.newBuilder();
      pair.addValues(Value.newBuilder().setStringValue(STEPS.get(i)));
      pair.addValues(Value.newBuilder().setStringValue(STEPS.get(i + 1)));
      steps.addValues(Value.newBuilder().setListValue(pair));
    }
    return JsonFormat.printer().print(steps);
  }
}
