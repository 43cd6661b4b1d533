package dev.signalbox.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CaStatus;
import dev.signalbox.api.v1.ReplaceCaRequest;
import dev.signalbox.api.v1.RetireCaRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.S3Server;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.server.platform.bucket.Bucket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Implements the chaos test's option {@code --archive on}. Servers archive task output to an S3
 * bucket, which is stopped during every second fault. The cluster's certificate authority is also
 * replaced, one step after each fault.
 */
final class ChaosArchive implements AutoCloseable {
  private static final int CA_STEPS = 3;

  private final Machines machines;
  private final ChaosReport report;
  private final S3Server s3;

  /**
   * Relays connections to the S3 server, which listens only on the test host's loopback address.
   */
  private final ServerSocket relay;

  private final Path nextCa;
  private int faults;

  ChaosArchive(Machines machines, ChaosReport report, Path directory) throws Exception {
    this.machines = machines;
    this.report = report;
    nextCa = directory.resolve("next-ca");
    relay = new ServerSocket(0, 100, InetAddress.ofLiteral(machines.laptopHost()));
    s3 = new S3Server(directory.resolve("s3"));
    Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    while (!relay.isClosed()) {
      try {
        forward(relay.accept());
      } catch (IOException e) {
        // The relay was closed.
      }
    }
  }

  private void forward(Socket client) throws IOException {
    try {
      Socket server = new Socket(InetAddress.getLoopbackAddress(), s3.port());
      Thread.startVirtualThread(() -> copy(client, server));
      Thread.startVirtualThread(() -> copy(server, client));
    } catch (IOException e) {
      client.close();
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  /** Gives the machines the credentials, and returns the servers' options. */
  List<String> configure() {
    machines.all().forEach(machine -> s3.environment().forEach(machine::env));
    return List.of(
        "--s3.endpoint=http://" + machines.laptopHost() + ":" + relay.getLocalPort(),
        "--archive.url=s3://signalbox",
        "--archive.after=5s");
  }

  /**
   * Creates the replacement certificate authority, and makes the test's clients trust both it and
   * the current one, so that they can still connect after the switch.
   */
  void prepare() throws Exception {
    Shell.run(
            "\"$0\" auth bootstrap \"$1\" && cat \"$1/ca.crt\" \"$2/ca.crt\" >\"$1/both.pem\"",
            Launcher.path().toString(),
            nextCa.toString(),
            machines.bootstrap().toString())
        .orThrow();
    machines.trust(nextCa.resolve("both.pem"));
  }

  boolean isDone() {
    return faults >= CA_STEPS;
  }

  void beforeFault() {
    if (faults % 2 == 1) {
      report.progress("stopping the bucket");
      report.add("bucket outages");
      s3.stop();
    }
  }

  void afterFault() throws Exception {
    if (faults % 2 == 1) {
      s3.restart();
    }
    faults++;
    switch (faults) {
      case 1 -> replaceCa();
      case 2 -> {
        for (String file : List.of("ca.crt", "ca.key")) {
          Files.write(machines.bootstrap().resolve(file), Files.readAllBytes(nextCa.resolve(file)));
        }
        machines.replaceToken();
      }
      case CA_STEPS -> retireCa();
      default -> {}
    }
  }

  private void replaceCa() throws Exception {
    report.progress("replacing the CA");
    var request =
        ReplaceCaRequest.newBuilder()
            .setCaCertificate(Files.readString(nextCa.resolve("ca.crt")))
            .setCaKey(Files.readString(nextCa.resolve("ca.key")))
            .build();
    assertThat(call(auth -> auth.replaceCa(request)).getFormerIdsList()).hasSize(1);
  }

  /** Retires the old CA by force, because earlier tokens and replaced servers still use it. */
  private void retireCa() throws InterruptedException {
    report.progress("retiring the former CA");
    assertThat(
            call(auth -> auth.retireCa(RetireCaRequest.newBuilder().setForce(true).build()))
                .getFormerIdsList())
        .isEmpty();
    report.add("CAs replaced");
  }

  private CaStatus call(Function<AuthGrpc.AuthBlockingStub, CaStatus> call)
      throws InterruptedException {
    return new ChaosClient(machines::servers)
        .call(
            api ->
                call.apply(
                    AuthGrpc.newBlockingStub(api.getChannel())
                        .withDeadlineAfter(30, TimeUnit.SECONDS)));
  }

  /**
   * Waits until the servers have moved task output to the S3 bucket, so that the final checks read
   * it from there. Only the output of attempts in the state LOST stays on the servers.
   */
  void awaitMoved() throws Exception {
    for (Machine server : machines.servers()) {
      Await.until(
          "the output of " + server + " has moved",
          () ->
              server
                      .run("find $0/output -name '*.frames'", Machine.DATA_DIR)
                      .output()
                      .lines()
                      .count()
                  <= report.count("attempts LOST"));
    }
    try (Bucket bucket = s3.bucket("s3://signalbox")) {
      List<Bucket.Item> objects = bucket.list("");
      assertThat(objects).anyMatch(item -> item.key().contains("/output/"));
      report.add("objects in the bucket", objects.size());
    }
  }

  @Override
  public void close() throws IOException {
    s3.close();
    relay.close();
  }
}
