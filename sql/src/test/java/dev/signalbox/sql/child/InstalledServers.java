package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts servers that are installed on the machine, for the suite {@code databases}. */
public final class InstalledServers {
  static final boolean AS_ROOT = System.getProperty("user.name").equals("root");

  private InstalledServers() {}

  /** Finds the first program of this name on the PATH whose version contains {@code version}. */
  public static String find(String name, String version) throws Exception {
    String path = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
    for (String directory : path.split(File.pathSeparator, -1)) {
      Path program = Path.of(directory, name);
      if (Files.isExecutable(program) && run(program.toString(), "--version").contains(version)) {
        return program.toString();
      }
    }
    return abort(name + " (" + version + ") is not on the PATH");
  }

  public static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Starts a server, and waits until its log contains {@code ready}. */
  public static Process start(List<String> command, Path log, String ready) throws Exception {
    Process server =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
    while (!Files.readString(log).contains(ready)) {
      assertThat(server.isAlive()).as(Files.readString(log)).isTrue();
      Thread.sleep(50);
    }
    return server;
  }

  public static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** Writes NAME.pem, a self-signed certificate for localhost, and NAME.key. */
  static Path certificate(Path dir, String name) throws Exception {
    Path certificate = dir.resolve(name + ".pem");
    Path key = dir.resolve(name + ".key");
    String options = "req -x509 -newkey rsa:2048 -nodes -addext subjectAltName=DNS:localhost";
    List<String> command = new ArrayList<>(List.of(("openssl " + options).split(" ", -1)));
    command.addAll(List.of("-subj", "/CN=" + name, "-out", certificate.toString()));
    command.addAll(List.of("-keyout", key.toString()));
    run(command.toArray(String[]::new));
    assertThat(key.toFile().setReadable(true, false)).isTrue();
    return certificate;
  }
}
