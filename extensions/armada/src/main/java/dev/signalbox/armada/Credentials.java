package dev.signalbox.armada;

import dev.signalbox.armada.ArmadaConfig.Login;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The server's own login to Armada. */
final class Credentials extends CallCredentials {
  static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final Callable<String> authorization;

  /** The callable returns the header's value, or an empty string for no header. It may block. */
  private Credentials(Callable<String> authorization) {
    this.authorization = authorization;
  }

  static Credentials of(Login login) {
    return switch (login) {
      case Login.None _ -> new Credentials(() -> "");
      case Login.Basic(String user, String password) -> {
        byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        yield new Credentials(() -> "Basic " + Base64.getEncoder().encodeToString(both));
      }
      case Login.Client client -> bearer(new TokenService(client)::token);
      case Login.Token(List<String> command) -> bearer(new TokenCommand(command)::token);
    };
  }

  private static Credentials bearer(Callable<String> token) {
    return new Credentials(() -> "Bearer " + token.call());
  }

  @Override
  public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
    // gRPC's executor here is the connection's I/O thread, and fetching a token can block.
    Thread.startVirtualThread(
        () -> {
          try {
            Metadata headers = new Metadata();
            String value = authorization.call();
            if (!value.chars().allMatch(c -> c >= ' ' && c <= '~')) {
              // gRPC would drop the invalid header and write the token to its log.
              throw new IOException(
                  "the token for Armada contains characters that are not allowed in a header; the"
                      + " command must print only the token, on one line");
            }
            if (!value.isEmpty()) {
              headers.put(AUTHORIZATION, value);
            }
            call.apply(headers);
          } catch (Exception e) {
            call.fail(Status.UNAUTHENTICATED.withDescription(e.getMessage()).withCause(e));
          }
        });
  }

  /** Gets tokens from an external command, and caches each one for a minute. */
  static final class TokenCommand {
    private static final long GOOD_FOR_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long TIMEOUT_SECONDS = 30;

    private final List<String> command;
    private String token = "";
    private long takenNs;

    TokenCommand(List<String> command) {
      this.command = command;
    }

    synchronized String token() throws IOException, InterruptedException {
      if (token.isEmpty() || System.nanoTime() - takenNs > GOOD_FOR_NS) {
        token = run();
        takenNs = System.nanoTime();
      }
      return token;
    }

    private String run() throws IOException, InterruptedException {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      try {
        process.getOutputStream().close();
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IOException("armada.token-command timed out");
        }
        String printed =
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.exitValue() != 0 || printed.isEmpty()) {
          throw new IOException(
              "armada.token-command returned no token; its exit code was " + process.exitValue());
        }
        return printed;
      } finally {
        // A hung command usually waits for a child process, which would otherwise survive.
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }
}
