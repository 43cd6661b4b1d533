package dev.signalbox.armada;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for the Armada connection and the job cache.
 *
 * @param target host:port of Armada's gRPC API
 * @param ca PEM certificates to trust instead of the JDK's
 * @param login the credentials for the server's own calls
 * @param retention how long a job set is cached after its last live job has ended
 * @param streams the maximum number of open event streams
 * @param jobs the number of cached jobs at which new job sets are rejected
 */
public record ArmadaConfig(
    String target,
    boolean tls,
    Optional<Path> ca,
    Login login,
    Duration retention,
    int streams,
    int jobs) {

  /** How the server authenticates to Armada. */
  public sealed interface Login {
    record None() implements Login {}

    record Basic(String user, String password) implements Login {
      @Override
      public String toString() {
        return "Basic[" + user + "]";
      }
    }

    /** OpenID Connect client credentials. {@code service} is the token endpoint. */
    record Client(URI service, String id, String secret, Optional<String> scope) implements Login {
      @Override
      public String toString() {
        return "Client[" + id + "]";
      }
    }

    /** A bearer token that a command prints. */
    record Token(List<String> command) implements Login {
      public Token {
        command = List.copyOf(command);
      }
    }
  }
}
