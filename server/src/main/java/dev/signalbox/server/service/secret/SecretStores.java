package dev.signalbox.server.service.secret;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.SecretStore;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ServiceException;
import java.util.List;

public final class SecretStores {
  private SecretStores() {}

  /** Returns the store, or throws an error that lists the existing stores. */
  public static SecretStore require(AuthState settings, String name) {
    return settings.get(SecretStore.KIND, name).orElseThrow(() -> notFound(settings, name));
  }

  private static ServiceException notFound(AuthState settings, String name) {
    List<String> names = settings.all(SecretStore.KIND).map(SecretStore::name).toList();
    return new ServiceException(
        ErrorCode.SECRET_STORE_NOT_FOUND,
        "the secret store %s does not exist%s. A cluster admin adds it with: signalbox secret store set NAME"
            .formatted(
                Quoting.quote(name),
                names.isEmpty() ? "" : "; there are: " + String.join(", ", names)));
  }
}
