package dev.signalbox.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import dev.signalbox.cli.connect.Credentials;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import dev.signalbox.core.auth.Credential;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which cluster a command uses, and with which credentials. */
class TargetTest {
  private static final String PROD =
      new Credential("a".repeat(32), "1".repeat(10), "b".repeat(40)).text();
  private static final String OTHER =
      new Credential("c".repeat(32), "2".repeat(10), "d".repeat(40)).text();

  @TempDir Path home;
  private Sessions sessions;
  private final TargetOptions options = new TargetOptions();

  @BeforeEach
  void logIn() {
    sessions = new Sessions(home);
    Contexts.change(
        process(),
        all ->
            all.with("prod", new Contexts.Context("a:1,b:1", PROD, ""))
                .with("test", new Contexts.Context("t:1", OTHER, ""))
                .using("prod"));
  }

  private ProcessContext process() {
    return sessions.context(
        new Terminal(
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            false,
            false,
            WindowSize.fixed(80, 24),
            false));
  }

  private String target() {
    return Target.of(process(), options)
        .map(found -> found.endpoint().describe() + " " + found.endpoint().credentials().token())
        .orElse("local");
  }

  private Path file() {
    return home.resolve(".config/signalbox/contexts.json");
  }

  @Test
  void optionsWinOverVariablesAndTheseOverTheCurrentContext() {
    assertThat(target()).isEqualTo("a:1,b:1 " + PROD);
    sessions.with("SIGNALBOX_DATA_DIR", "d");
    assertThat(target()).isEqualTo("local");
    sessions.with("SIGNALBOX_CONTEXT", "test");
    assertThat(target()).isEqualTo("t:1 " + OTHER);
    options.dataDir = Path.of("d");
    assertThat(target()).isEqualTo("local");
    options.context = "prod";
    assertThat(target()).isEqualTo("a:1,b:1 " + PROD);
    options.context = "local";
    assertThat(target()).isEqualTo("local");
  }

  @Test
  void aSavedTokenGoesOnlyToTheServersOfItsContext() {
    options.server = "b:1";
    assertThat(target()).isEqualTo("b:1 " + PROD);
    options.server = "b:1,elsewhere:1";
    assertThat(target()).isEqualTo("b:1,elsewhere:1 ");
    options.server = "b:2";
    assertThat(target()).isEqualTo("b:2 ");
  }

  @Test
  void environmentTokenTakesPrecedenceAndAnInvalidOneIsNotEchoed() {
    sessions.with("SIGNALBOX_TOKEN", OTHER + "\r\n");
    assertThat(target()).isEqualTo("a:1,b:1 " + OTHER);

    Sessions.Ended cut = sessions.with("SIGNALBOX_TOKEN", OTHER.substring(0, 80)).run("list");
    assertThat(cut.code()).isEqualTo(2);
    assertThat(cut.err()).startsWith("SB-AUTH-400: SIGNALBOX_TOKEN").doesNotContain("dddd");
  }

  /** The variable is empty if {@code SIGNALBOX_TOKEN=$(cat FILE)} has failed. */
  @Test
  void anEmptyVariableMeansNoTokenAndNotTheSavedOne() {
    sessions.with("SIGNALBOX_TOKEN", "");

    assertThat(target()).isEqualTo("a:1,b:1 ");
  }

  @Test
  void aCaFileMayHaveBlanksAroundItsLines() throws Exception {
    TrustManagerFactory system = TrustManagerFactory.getInstance("PKIX");
    system.init((KeyStore) null);
    byte[] any =
        ((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
    String pem =
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(any)
            + "\n-----END CERTIFICATE-----\n";

    Path file = Files.writeString(home.resolve("ca.pem"), pem.replace("\n", " \r\n  "));

    assertThat(Credentials.readCertificates(file)).isEqualTo(pem);
  }

  @Test
  void contextsAreListedSwitchedAndDeletedInAPrivateFile() throws IOException {
    assertThat(sessions.run("context", "list").out())
        .containsPattern("\\* +prod +a:1,b:1 +token 1111111111")
        .doesNotContain("bbbb");
    assertThat(sessions.run("context", "use", "tset").err()).startsWith("SB-CONTEXT-404");
    sessions.run("context", "use", "test");
    assertThat(target()).isEqualTo("t:1 " + OTHER);
    sessions.run("context", "delete", "test");

    assertThat(target()).isEqualTo("local");
    assertThat(Files.readString(file())).contains(PROD).doesNotContain(OTHER);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
  }

  @Test
  void aDamagedFileIsAnErrorThatShowsNoToken() throws IOException {
    Files.writeString(file(), Files.readString(file()).replace("\"" + PROD, PROD));

    Sessions.Ended ended = sessions.run("list");

    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err()).startsWith("SB-CONTEXT-400").doesNotContain("sbt_");
  }
}
