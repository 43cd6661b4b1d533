package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests PostgreSQL behind PgBouncer. In transaction mode, all clients share one session. */
@Timeout(180)
@Tag("slow")
@Tag("databases")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PgBouncerTest {
  private static final String DAY = "select current_setting('signalbox.day', true)";

  private Path home;
  private @Nullable Process server;
  private int port;

  @TempDir Path dir;

  @BeforeAll
  void startServer(@TempDir Path directory) throws Exception {
    home = directory;
    List<String> command =
        new ArrayList<>(List.of(InstalledServers.find("pgbouncer", "PgBouncer")));
    if (InstalledServers.AS_ROOT) {
      command.add("--user=nobody");
      Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    InstalledServers.certificate(home, "server");
    InstalledServers.certificate(home, "other");
    port = InstalledServers.freePort();
    String config =
        """
        [databases]
        shared = %1$s pool_mode=transaction pool_size=1
        changed = %1$s pool_mode=transaction pool_size=1
        own = %1$s pool_mode=session
        zoned = %1$s dbname=zoned pool_mode=transaction
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %2$d
        unix_socket_dir =
        auth_type = any
        client_tls_sslmode = allow
        client_tls_cert_file = %3$s/server.pem
        client_tls_key_file = %3$s/server.key
        """
            .formatted(
                "host=127.0.0.1 user=postgres dbname=postgres port=" + RealServers.postgresPort(),
                port,
                home);
    command.add(Files.writeString(home.resolve("pgbouncer.ini"), config).toString());
    server = InstalledServers.start(command, home.resolve("log"), "process up");
  }

  @AfterAll
  void stopServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  private String url(String pool) {
    return "postgresql://postgres@127.0.0.1:" + port + "/" + pool;
  }

  private Setup in(String pool) {
    return Setup.in(dir).datasource(url(pool));
  }

  private static Value value(SqlChild session, String query) throws Exception {
    Result result = succeeding(session, query);
    return result.rows(result.ends().getLast().statement()).getFirst().getFirst();
  }

  private static Result succeeding(SqlChild session, String statement) throws Exception {
    Result result = session.ask(statement);
    assertThat(result.ends().getLast().error()).as(statement).isEmpty();
    return result;
  }

  private static void end(SqlChild... sessions) throws Exception {
    for (SqlChild session : sessions) {
      session.process.getOutputStream().close();
      assertThat(session.finish().exitCode()).isZero();
    }
  }

  @Test
  void runsThatShareAServerSessionReadTheirOwnParameters() throws Exception {
    SqlChild first = in("shared").params(Map.of("day", DatabaseContract.NASTY)).session();
    SqlChild second = in("shared").params(Map.of("day", "tuesday")).session();
    SqlChild without = in("shared").session();

    for (int round = 0; round < 7; round++) {
      assertThat(value(first, DAY)).isEqualTo(Value.Text.of(DatabaseContract.NASTY));
      assertThat(value(second, DAY)).isEqualTo(Value.Text.of("tuesday"));
      assertThat(value(without, DAY)).isEqualTo(Value.Text.of(""));
    }
    end(first, second, without);
  }

  @Test
  void everyKindOfStatementReadsItsOwnParameters() throws Exception {
    SqlChild run = in("shared").params(Map.of("day", "monday")).session();
    SqlChild other = in("shared").params(Map.of("day", "tuesday")).session();
    String insert = "insert into days default values";
    List<List<String>> transactions =
        List.of(
            List.of("create table days (n int, day text default current_setting('signalbox.day'))"),
            List.of(insert),
            List.of("begin isolation level serializable", insert, "commit"),
            List.of("begin", insert, "rollback"),
            List.of("do $$ begin %1$s; commit; %1$s; end $$".formatted(insert)),
            List.of("copy days (n) from stdin;\n1\n\\.\n"),
            List.of("vacuum days"),
            List.of("create index concurrently on days (day)"));

    for (List<String> transaction : transactions) {
      succeeding(other, DAY);
      for (String statement : transaction) {
        succeeding(run, statement);
      }
    }
    assertThat(run.ask("select 1 / 0").exitCode()).isEqualTo(1);

    assertThat(value(run, "select count(*) || ' ' || string_agg(distinct day, ',') from days"))
        .isEqualTo(Value.Text.of("5 monday"));
    end(run, other);
  }

  @Test
  void retriedStatementReadsItsOwnParameters() throws Exception {
    SqlChild other = in("shared").params(Map.of("day", "2")).session();
    succeeding(other, DAY);
    SqlChild retrying =
        in("shared")
            .params(Map.of("day", "1"))
            .startRetrying("select current_setting('signalbox.day') from late", 100, 1000);

    retrying.awaitStderr("retrying in");
    succeeding(other, "create table late as select 1");

    assertThat(retrying.finish().rows(1)).containsExactly(List.of(Value.Text.of("1")));
    end(other);
  }

  @Test
  void programFailsOnceItsSessionStateMayBeGone() throws Exception {
    SqlChild run = in("changed").session();
    succeeding(run, "set search_path = mine");
    assertThat(value(run, "show search_path")).isEqualTo(Value.Text.of("mine"));

    assertThat(in("changed").run("set search_path = theirs").exitCode()).isZero();

    for (String statement : List.of("show search_path", "select 1")) {
      assertThat(run.ask(statement).ends().getLast().error())
          .startsWith("the connection pooler has switched or shared the server session");
    }
    end(run);
  }

  @Test
  void dumpIsRestoredInSessionMode() throws Exception {
    Result result =
        in("own")
            .params(Map.of("day", "monday"))
            .run(SqlChild.resource("/dumps/pg_dump.sql") + "\nreset all;" + DAY);

    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(result.rows(result.ends().size())).containsExactly(List.of(Value.Text.of("monday")));
  }

  @Test
  void databaseSettingsApplyWithAndWithoutTls() throws Exception {
    String setup =
        "create database zoned; alter database zoned set timezone = 'Asia/Kolkata';"
            + "alter database zoned set datestyle = 'ISO, DMY'";
    assertThat(in("own").run(setup).exitCode()).isZero();

    for (String mode : List.of("disable", "require")) {
      String query = "select current_setting('timezone') || ' ' || '03/04/2024'::date";
      assertThat(Logins.ask(url("zoned") + "?sslmode=" + mode, query))
          .as(mode)
          .isEqualTo("Asia/Kolkata 2024-04-03");
    }
  }

  @Test
  void rootCertificateInTheUrlIsChecked() throws Exception {
    String url = url("own") + "?sslmode=require&sslrootcert=";

    assertThat(Logins.ask(url + home.resolve("server.pem"), "select 1")).isEqualTo("1");
    assertThat(Logins.ask(url + home.resolve("other.pem"), "select 1"))
        .contains("SB-SQL-503", "certification path");
    assertThat(Logins.ask(url + "system", "select 1")).contains("SB-SQL-503", "certification path");
  }
}
