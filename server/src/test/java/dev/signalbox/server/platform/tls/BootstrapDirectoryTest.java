package dev.signalbox.server.platform.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.server.platform.tls.BootstrapDirectory.Joiner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrapDirectoryTest {
  @TempDir Path temp;

  @Test
  void generatesOnlyMissingFilesAndOnlyForTheirOwner() throws Exception {
    var directory = new BootstrapDirectory(temp.resolve("new"));
    assertThat(directory.generate())
        .containsExactly("ca.key", "ca.crt", "server.secret", "worker.secret");
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(temp.resolve("new/ca.key"))))
        .isEqualTo("rw-------");
    Credential server = directory.joinToken(Joiner.SERVER);
    Credential worker = directory.joinToken(Joiner.WORKER);
    assertThat(Credential.parse(server.text())).contains(server);

    Files.delete(temp.resolve("new/worker.secret"));
    assertThat(directory.generate()).containsExactly("worker.secret");
    assertThat(directory.joinToken(Joiner.SERVER)).isEqualTo(server);
    assertThat(directory.joinToken(Joiner.WORKER)).isNotEqualTo(worker);
  }

  @Test
  void aSecretIsTheSameHoweverAnEditorSavedIt() throws Exception {
    var directory = new BootstrapDirectory(temp);
    directory.generate();
    Credential before = directory.joinToken(Joiner.SERVER);
    Path file = temp.resolve("server.secret");
    Files.writeString(file, "\uFEFF" + Files.readString(file).strip() + " \r\n\r\n");
    assertThat(directory.joinToken(Joiner.SERVER)).isEqualTo(before);
  }

  @Test
  void rejectsShortAndEqualSecretsAndACaWithoutItsKey() throws Exception {
    var directory = new BootstrapDirectory(temp);
    directory.generate();
    Files.writeString(temp.resolve("worker.secret"), "changeme");
    assertThatThrownBy(directory::checkSecrets)
        .hasMessageContaining("at least 32")
        .hasMessageNotContaining("changeme");
    Files.writeString(
        temp.resolve("worker.secret"), Files.readString(temp.resolve("server.secret")));
    assertThatThrownBy(directory::checkSecrets).hasMessageContaining("must differ");
    Files.delete(temp.resolve("ca.key"));
    assertThatThrownBy(directory::generate)
        .hasMessageContaining("ca.key")
        .hasMessageContaining("does not exist");
  }
}
