package dev.signalbox.armada;

import com.google.protobuf.Empty;
import dev.signalbox.api.armada.EventGrpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Tests the connection to Armada, for {@code signalbox doctor}. */
public final class ArmadaProbe {
  private ArmadaProbe() {}

  /** Calls Armada's health check on a new connection. Throws StatusRuntimeException on failure. */
  public static void ping(ArmadaConfig config, Duration timeout) throws IOException {
    ManagedChannel channel = ArmadaJobs.channel(config.target(), ArmadaJobs.security(config));
    try {
      var _ =
          EventGrpc.newBlockingStub(channel)
              .withCallCredentials(Credentials.of(config.login()))
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .health(Empty.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }
}
