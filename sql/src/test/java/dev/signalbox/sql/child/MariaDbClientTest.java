package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts and URLs behave as they do in the databases' own clients. */
@Timeout(180)
@Tag("slow")
class MariaDbClientTest {
  @TempDir Path dir;

  private static String url(String rest) {
    return "mariadb://tester:%s@127.0.0.1:%d/%s"
        .formatted(RealServers.MARIA_DB_PASSWORD, RealServers.mariaDbPort(), rest);
  }

  private Result run(String program) throws Exception {
    return Setup.in(dir).datasource(url("test")).run(program);
  }

  @Test
  void rowCountCountsChangedRows() throws Exception {
    Result result =
        run(
            "create temporary table t (n int); insert into t values (5), (5), (6);"
                + " update t set n = 5; select row_count()");

    assertThat(result.rows(4)).containsExactly(List.of(new Value.Int(1)));
  }

  @Test
  void statementsBeforeACustomDelimiterAllRunUpToTheFirstError() throws Exception {
    Result result = run("USE mysql\nDELIMITER //\nselect 1; select 2//\ndo 1; select nope//");

    assertThat(result.rows(2))
        .containsExactly(List.of(new Value.Int(1)), List.of(new Value.Int(2)));
    assertThat(result.stderr()).startsWith("SB-SQL-422: statement 3 failed").contains("nope");
  }

  @Test
  void textInAnotherCharacterSetIsNotGarbled() throws Exception {
    Result result =
        run("select _utf8mb4 x'efbfbd'; set names latin1; select _utf8mb4 x'4bc3b66c6e'");

    assertThat(result.rows(1)).containsExactly(List.of(Value.Text.of("\uFFFD")));
    assertThat(result.ends().getLast().error()).contains("SET NAMES utf8mb4");
  }

  @Test
  void aDumpMaySwitchTheCharacterSetButNotToOneThatBreaksEscaping() throws Exception {
    String dump = "/*!50003 SET character_set_client = latin1 */; set names utf8mb4; select 'é'";
    assertThat(run(dump).rows(3)).containsExactly(List.of(Value.Text.of("é")));
    assertThat(run("set names gbk; select 1").stderr()).contains("changed to 'gbk'");
  }

  /**
   * The test server has no TLS, so a URL that requires TLS must fail instead of connecting
   * unencrypted.
   */
  @ParameterizedTest
  @CsvSource({
    "'', connected",
    "ssl-mode=PREFERRED, connected",
    "useSSL=false&requireSSL=false&verifyServerCertificate=false&serverTimezone=UTC, connected",
    "ssl-mode=REQUIRED, SB-SQL-503",
    "ssl_mode=VERIFY_CA, SB-SQL-503",
    "sslmode=require, SB-SQL-503",
    "ssl=true, SB-SQL-503",
    "tls=true, SB-SQL-503",
    "usessl=true, SB-SQL-503",
    "requireSSL=true, SB-SQL-503",
    "verifyServerCertificate=true, SB-SQL-503",
    "ssl-ca=ca.pem, SB-SQL-503",
    "enabledTLSProtocols=TLSv1.3, SB-SQL-503",
    "enabledSslCipherSuites=TLS_AES_256_GCM_SHA384, SB-SQL-503",
    "tls=custom, SB-SQL-400",
    "requireSSL=always, SB-SQL-400",
    "ssl-cert=client.pem, SB-SQL-400",
    "ssl-crl=revoked.pem, SB-SQL-400",
    "sslaccept=strict, SB-SQL-400"
  })
  void securityOptionIsObeyedOrRejected(String options, String answer) throws Exception {
    assertThat(Logins.ask(url("test?" + options), "select 'connected'")).startsWith(answer);
  }
}
