package dev.signalbox.sso;

import dev.signalbox.server.extension.ApiExtension;
import java.io.IOException;

/** Serves single sign-on with OpenID Connect. */
public final class SsoExtension implements ApiExtension {
  @Override
  public Handlers open(Host host) throws IOException {
    byte[] key = host.context().dataDir().key();
    return table ->
        new SsoService(host.auth(), key, host.context().config().listen().publicUrl())
            .register(table);
  }
}
