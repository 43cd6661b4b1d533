package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArmadaConfigTest {
  @TempDir private Path dir;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "no certificate",
        "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
      })
  void aFileWithoutCertificatesIsNamed(String text) throws Exception {
    Path file = Files.writeString(dir.resolve("ca.pem"), text);
    ArmadaConfig config =
        new ArmadaConfig(
            "127.0.0.1:1",
            true,
            Optional.of(file),
            new ArmadaConfig.Login.None(),
            Duration.ofHours(1),
            1,
            1);
    assertThatThrownBy(() -> ArmadaJobs.open(config, dir.resolve("armada.db"), Fixture.NO_PEERS))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("SB-ARMADA-403: armada.ca: " + file, "no certificate");
  }

  @Test
  void terminatedTokenCommandLeavesNoProcesses() throws Exception {
    Path pid = dir.resolve("pid");
    String line = "sleep 1000 & echo $! > \"$0.new\" && mv \"$0.new\" \"$0\" && wait";
    Credentials.TokenCommand command =
        new Credentials.TokenCommand(List.of("/bin/sh", "-c", line, pid.toString()));
    Thread asking = Thread.ofVirtual().start(() -> assertThatThrownBy(command::token));
    Fixture.until(() -> Files.exists(pid));
    ProcessHandle child =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    asking.interrupt();
    assertThat(child.onExit().get(20, TimeUnit.SECONDS)).isEqualTo(child);
  }
}
