package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.armada.scripted.ScriptedArmada;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProblemTest {
  private static Status call(String target, ChannelCredentials security) {
    ManagedChannel channel = NettyChannelBuilder.forTarget(target, security).build();
    try {
      var _ = JobsGrpc.newBlockingStub(channel).getJobStatus(JobStatusRequest.getDefaultInstance());
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void tlsIsSpokenToAPlainPort() throws Exception {
    try (ScriptedArmada armada = ScriptedArmada.start()) {
      Status status = call(armada.address(), TlsChannelCredentials.create());
      assertThat(Problem.isConnection(status)).isTrue();
      assertThat(Problem.text(status))
          .endsWith("the server does not use TLS, but armada.tls is true");
    }
  }

  /** A TLS port closes the connection, or its proxy returns an HTTP error. */
  @ParameterizedTest
  @ValueSource(strings = {"", "HTTP/1.1 400 Bad Request\r\n\r\n"})
  void plainTextIsSpokenToATlsPort(String answer) throws Exception {
    try (ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> answerAll(port, answer));
      Status status = call("127.0.0.1:" + port.getLocalPort(), InsecureChannelCredentials.create());
      assertThat(Problem.isConnection(status)).isTrue();
      assertThat(Problem.text(status)).endsWith("(if the server uses TLS, set armada.tls)");
    }
  }

  private static void answerAll(ServerSocket port, String answer) {
    try {
      while (true) {
        try (Socket caller = port.accept()) {
          // Read the client's first bytes, so that closing causes no TCP reset.
          var _ = caller.getInputStream().read(new byte[64 * 1024]);
          caller.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
        }
      }
    } catch (IOException e) {
      // The test is over.
    }
  }
}
