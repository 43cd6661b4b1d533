package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MySQL 8 with its default authentication, caching_sha2_password. */
@Tag("databases")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MySqlContractTest extends DatabaseContract {
  private static final String TLS = "show session status like 'Ssl_version'";

  private Path home;
  private @Nullable Process server;
  private int port;
  private int tests;

  @BeforeAll
  @Timeout(300)
  void startServer(@TempDir Path directory) throws Exception {
    home = directory;
    List<String> mysqld =
        List.of(
            InstalledServers.find("mysqld", "Ver 8."),
            "--no-defaults",
            "--user=" + System.getProperty("user.name"),
            "--datadir=" + home.resolve("data"),
            "--innodb-flush-method=nosync",
            "--innodb-redo-log-capacity=8M",
            "--skip-innodb-doublewrite",
            "--skip-log-bin",
            "--performance-schema=OFF");
    List<String> initialize = new ArrayList<>(mysqld);
    initialize.add("--initialize-insecure");
    InstalledServers.run(initialize.toArray(String[]::new));
    Path accounts =
        Files.writeString(
            home.resolve("accounts.sql"),
            "create user app identified by 'tests-only';\ngrant all on *.* to app;\n");
    InstalledServers.certificate(home, "other");
    port = InstalledServers.freePort();
    List<String> command = new ArrayList<>(mysqld);
    command.addAll(List.of("--bind-address=127.0.0.1", "--port=" + port, "--mysqlx=OFF"));
    command.addAll(List.of("--socket=" + home.resolve("socket"), "--init-file=" + accounts));
    command.add("--ssl-cert=" + InstalledServers.certificate(home, "server"));
    command.add("--ssl-key=" + home.resolve("server.key"));
    server = InstalledServers.start(command, home.resolve("log"), "ready for connections");
  }

  @AfterAll
  void stopServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  private String url(String rest) {
    return "mysql://app:tests-only@127.0.0.1:" + port + "/" + rest;
  }

  /** Every test begins like the first login after a restart, with no cached password. */
  @BeforeEach
  void beginTest() throws Exception {
    tests++;
    assertThat(Logins.ask(url("?initSql=flush privileges"), "select 1")).isEqualTo("1");
  }

  @Override
  Setup setup() {
    return Setup.in(dir).datasource(url("test" + tests + "?createDatabaseIfNotExist=true"));
  }

  @Override
  String numbers(int count) {
    return "with recursive n(i) as (select 1 union all select i + 1 from n where i < %d)"
            .formatted(count)
        + " select /*+ SET_VAR(cte_max_recursion_depth = 2M) */ i from n";
  }

  /**
   * SLEEP is in the WHERE clause, because a plain SELECT SLEEP(…) succeeds instead of failing when
   * it is cancelled.
   */
  @Override
  String endless() {
    return "select 1 from mysql.user where sleep(600)";
  }

  @Override
  long running() throws Exception {
    String count = "select count(*) from information_schema.processlist where state = 'User sleep'";
    return Long.parseLong(Logins.ask(url(""), count));
  }

  @Override
  String param(String name) {
    return "@" + name;
  }

  @Override
  Map<String, Value> types() {
    Map<String, Value> types = new LinkedHashMap<>();
    types.put("~0", new Value.Text(Kind.DECIMAL, "18446744073709551615"));
    types.put("cast(1.5 as decimal(30,3))", new Value.Text(Kind.DECIMAL, "1.500"));
    types.put("1e-1", new Value.Real(0.1));
    types.put("'é😀'", Value.Text.of("é😀"));
    types.put("x'00ff'", new Value.Bytes(new byte[] {0, -1}));
    types.put("json_object('é', '😀')", new Value.Text(Kind.JSON, "{\"é\": \"😀\"}"));
    types.put("date '2024-02-29'", new Value.Text(Kind.DATE, "2024-02-29"));
    types.put("cast('-838:59:59' as time)", new Value.Text(Kind.TIME, "-838:59:59"));
    types.put(
        "timestamp '2024-02-29 01:02:03.000001'",
        new Value.Text(Kind.TIMESTAMP, "2024-02-29T01:02:03.000001"));
    types.put("null", Value.Null.NULL);
    return types;
  }

  @Override
  String unknownColumnState() {
    return "42S22";
  }

  @Override
  boolean reportsErrorPosition() {
    return false;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                  | TLSv1.3
          ssl-mode=REQUIRED                                   | TLSv1.3
          sslmode=require                                     | TLSv1.3
          useSSL=true&verifyServerCertificate=false           | TLSv1.3
          useSSL=false&requireSSL=true                        | TLSv1.3
          tls=skip-verify                                     | TLSv1.3
          tls-version=TLSv1.2                                 | TLSv1.2
          ssl-ca=HOME/server.pem                              | TLSv1.3
          ssl-mode=VERIFY_CA&ssl-ca=HOME/server.pem           | TLSv1.3
          ssl-mode=DISABLED&allowPublicKeyRetrieval=true      | ''
          server-public-key-path=HOME/data/public_key.pem     | ''
          """)
  void encryptionIsAsTheUrlSays(String options, String version) throws Exception {
    assertThat(Logins.ask(url("?" + options.replace("HOME", home.toString())), TLS))
        .isEqualTo(version);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ssl-ca=HOME/other.pem                               | is not signed by
          ssl-mode=REQUIRED&ssl-ca=HOME/other.pem             | is not signed by
          ssl-mode=VERIFY_IDENTITY&ssl-ca=HOME/server.pem     | hostname verification failed
          ssl_verify_identity=true&ssl_ca=HOME/server.pem     | hostname verification failed
          verifyServerCertificate=true                        | certificate
          useSSL=true                                         | certificate
          tls=true                                            | certificate
          ssl-mode=DISABLED                                   | needs TLS or the server's RSA key
          """)
  void serverThatFailsTheUrlsCheckIsRejected(String options, String reason) throws Exception {
    assertThat(Logins.ask(url("?" + options.replace("HOME", home.toString())), TLS))
        .startsWith("SB-SQL-503: ")
        .contains(reason);
  }

  @Test
  void securityOptionsHoldInEveryFormOfUrl() throws Exception {
    String go = "mysql://app:tests-only@tcp(localhost:" + port + ")/?";
    String jdbc = "jdbc:mariadb:sequential://localhost:" + port + "/?user=app&password=tests-only&";

    assertThat(Logins.ask(go + "tls=false", TLS)).isEmpty();
    assertThat(Logins.ask(go + "parseTime=true", TLS)).isEqualTo("TLSv1.3");
    assertThat(Logins.ask(go + "tls=true&ssl-ca=" + home.resolve("server.pem"), TLS))
        .isEqualTo("TLSv1.3");
    assertThat(Logins.ask(go + "tls=custom", TLS)).startsWith("SB-SQL-400: ");
    assertThat(Logins.ask(go + "serverPubKey=mine", TLS)).startsWith("SB-SQL-400: ");
    assertThat(Logins.ask(jdbc + "ssl-ca=" + home.resolve("other.pem"), TLS))
        .contains("is not signed by");
  }
}
