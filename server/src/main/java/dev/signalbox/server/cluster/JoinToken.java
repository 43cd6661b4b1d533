package dev.signalbox.server.cluster;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.config.PasswordReference;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import java.io.IOException;
import java.util.Optional;

/** Finds the join token in the settings: {@code join-token}, or else {@code bootstrap}. */
public final class JoinToken {
  private JoinToken() {}

  public static Optional<Credential> of(ServerConfig config, BootstrapDirectory.Joiner joiner)
      throws IOException {
    String given = config.listen().tls().joinToken();
    if (given.isEmpty()) {
      Optional<BootstrapDirectory> bootstrap = config.listen().tls().bootstrap();
      return bootstrap.isPresent()
          ? Optional.of(bootstrap.get().joinToken(joiner))
          : Optional.empty();
    }
    try {
      String text =
          Credential.looksLike(given) ? given : PasswordReference.read(given, System::getenv);
      return Optional.of(
          Credential.parse(text.replace("\uFEFF", "").strip())
              .orElseThrow(
                  () -> new IOException(given + " does not contain a complete join token")));
    } catch (IOException e) {
      throw new CodedIOException(
          ErrorCode.CONFIG_INVALID_VALUE, "join-token: " + e.getMessage(), e);
    }
  }
}
