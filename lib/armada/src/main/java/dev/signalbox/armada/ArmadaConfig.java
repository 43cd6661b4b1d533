package dev.signalbox.armada;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How Armada is reached, and what is kept of it.
 *
 * @param target host:port of its gRPC API
 * @param tls whether it is reached by TLS
 * @param ca certificates to trust instead of the JDK's, as PEM
 * @param login how our own calls say who we are
 * @param retention how long a job set is kept after its last live job has ended
 * @param streams open at a time
 * @param jobs kept in memory; while there are so many no further job set is taken in
 */
public record ArmadaConfig(
    String target,
    boolean tls,
    Optional<Path> ca,
    Login login,
    Duration retention,
    int streams,
    int jobs) {

  /** Who we are. */
  public sealed interface Login {
    /** Nobody asks. */
    record None() implements Login {}

    /** A name and a password. */
    record Basic(String user, String password) implements Login {
      @Override
      public String toString() {
        return "Basic[" + user + "]";
      }
    }

    /**
     * A client of OpenID Connect, which gets bearer tokens for its secret.
     *
     * @param service where they are given
     */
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
