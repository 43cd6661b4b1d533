package dev.signalbox.server.extension;

import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.state.State;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.ServerContext;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.Services;
import dev.signalbox.wire.doctor.Probes;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Serves API calls. They pass the dispatcher, which authorizes, audits and measures them. */
public interface ApiExtension {
  /**
   * The parts of the server that an extension may use.
   *
   * @param onDecided adds a listener for the commands that this server accepts as the leader. It is
   *     called with the state's lock held, and must not block
   */
  record Host(
      ServerContext context,
      OtherServers others,
      Services services,
      AuthStore auth,
      Consumer<BiConsumer<State, Decision.Accepted>> onDecided) {}

  interface Handlers {
    /** Called once, before the ports accept calls. */
    void register(OperationTable table);

    /** Called when the server begins to stop, so that waiting calls return. */
    default void endWaits() {}
  }

  /**
   * Called while a server starts, before its log is replayed. Add metrics, and resources to close,
   * to the host's context.
   *
   * @throws IOException if the configuration cannot be used; the server then does not start
   */
  Handlers open(Host host) throws IOException;

  /** Starts the extension's checks for {@code signalbox doctor}. No server need be running. */
  default void startChecks(Probes probes, ServerConfig config) {}
}
