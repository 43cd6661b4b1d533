package dev.signalbox.otel;

import dev.signalbox.server.extension.ApiExtension;
import java.io.IOException;

/** Starts the export if {@code otel.endpoint} is set. Otherwise it loads no class of the SDK. */
public final class OtelExtension implements ApiExtension {
  @Override
  public Handlers open(Host host) throws IOException {
    if (host.context().config().otel().isOn()) {
      Export.start(host);
    }
    return _ -> {};
  }
}
