package dev.signalbox.armada.server;

import dev.signalbox.api.v1.Check;
import dev.signalbox.server.extension.ApiExtension;
import dev.signalbox.server.platform.config.ArmadaKeys;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.ConnectionProblem;
import dev.signalbox.wire.doctor.Probes;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Serves Armada's Job Service, if an Armada is configured. */
public final class ArmadaExtension implements ApiExtension {
  private static final String ARMADA_ADVICE =
      "Check armada.target, armada.tls and armada.ca, and the network to Armada.";

  @Override
  public Handlers open(Host host) throws IOException {
    Optional<ArmadaKeys> keys = host.context().config().armada();
    return keys.isPresent() ? ArmadaServices.open(keys.get(), host) : _ -> {};
  }

  @Override
  public void startChecks(Probes probes, ServerConfig config) {
    config
        .armada()
        .ifPresent(
            keys ->
                probes.start(
                    "armada", ARMADA_ADVICE, () -> List.of(armada(keys, probes.timeout()))));
  }

  private static Check armada(ArmadaKeys keys, Duration timeout) {
    try {
      ArmadaServices.ping(keys, timeout);
    } catch (IOException e) {
      return Checks.failed("armada", String.valueOf(e.getMessage()), "Correct that setting.");
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED) {
        return Checks.failed(
            "armada",
            "the login to " + keys.target() + " failed: " + ConnectionProblem.description(e),
            "Check armada.user, armada.password, armada.token-url and armada.token-command.");
      }
      return ConnectionProblem.isUnimplemented(e)
          ? Checks.unknown(
              "armada",
              keys.target() + " responds to gRPC, but does not have Armada's health check",
              "Check that armada.target is Armada's API server.")
          : Checks.failed(
              "armada",
              "cannot use " + keys.target() + ": " + ConnectionProblem.of(e).cause(),
              ARMADA_ADVICE);
    }
    return Checks.ok("armada", keys.target() + " responds");
  }
}
