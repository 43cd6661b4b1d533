package dev.signalbox.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.cli.terminal.CliException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalServerTest {
  @TempDir Path dataDir;
  private ServerSocket listening;
  private final List<String> notices = new ArrayList<>();

  /** Runs scripted actions instead of starting a server. */
  private static final class ScriptedStarter implements ServerStarter {
    private final List<Runnable> script;
    private int starts;

    ScriptedStarter(Runnable... script) {
      this.script = List.of(script);
    }

    @Override
    public StartedServer start(Path directory) {
      int index = starts++;
      boolean comes = index < script.size();
      if (comes) {
        script.get(index).run();
      }
      return new StartedServer() {
        @Override
        public boolean isAlive() {
          return comes;
        }

        @Override
        public String lastLogLine() {
          return "SB-TEST-000: last words";
        }
      };
    }

    @Override
    public Path log(Path directory) {
      return directory.resolve("log/server.log");
    }
  }

  @BeforeEach
  void listen() throws IOException {
    listening = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void close() throws IOException {
    listening.close();
  }

  private void ready(int port) {
    try {
      Files.writeString(dataDir.resolve("server.address"), "127.0.0.1:" + port + "\n127.0.0.1:1\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private LocalServer node(ServerStarter starter) {
    return new LocalServer(dataDir, starter, notices::add);
  }

  @Test
  @Tag("slow")
  void runningServerIsUsed() {
    ready(listening.getLocalPort());
    ScriptedStarter starter = new ScriptedStarter();
    assertThat(node(starter).address().getPort()).isEqualTo(listening.getLocalPort());
    assertThat(starter.starts).isZero();
  }

  @Test
  void deadServersAddressIsIgnored() throws IOException {
    try (ServerSocket dead = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ready(dead.getLocalPort());
    }
    ScriptedStarter starter = new ScriptedStarter(() -> ready(listening.getLocalPort()));
    assertThat(node(starter).address().getPort()).isEqualTo(listening.getLocalPort());
    assertThat(starter.starts).isOne();
  }

  @Test
  void anAddressThatIsStillBeingWrittenIsWaitedFor() throws IOException {
    Files.writeString(dataDir.resolve("server.address"), "127.0.0.1:1");
    ScriptedStarter starter = new ScriptedStarter(() -> ready(listening.getLocalPort()));
    assertThat(node(starter).address().getPort()).isEqualTo(listening.getLocalPort());
  }

  @Test
  void failedStartIsTriedThreeTimesAndItsLogIsQuoted() {
    ScriptedStarter starter = new ScriptedStarter();
    assertThatThrownBy(() -> node(starter).address())
        .isInstanceOf(CliException.class)
        .hasMessageStartingWith("SB-NODE-500: the local server in " + dataDir)
        .hasMessageContaining("SB-TEST-000: last words")
        .hasMessageContaining("server.log");
    assertThat(starter.starts).isEqualTo(3);
  }

  @Test
  void onlyTheServerOfTheSameDirectoryIsAccepted() {
    LocalServer node = node(new ScriptedStarter());
    assertThat(node.accepts(dataDir.resolve(".").toString())).isTrue();
    assertThat(node.accepts("/somewhere/else")).isFalse();
  }

  @Test
  void missingLauncherErrorExplainsTheFix() {
    assertThatThrownBy(() -> node(new LauncherStarter("", Map.of())).address())
        .hasMessageStartingWith("SB-NODE-501");
  }

  @Test
  void addressIsIgnoredIfNoServerLocksTheDirectory() throws IOException {
    ready(listening.getLocalPort());
    Files.createFile(dataDir.resolve("server.lock"));
    assertThat(AddressFile.alive(dataDir)).isEmpty();
  }
}
