package dev.signalbox.worker.session;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.run.AttemptKey;
import java.util.Map;

/** Fetches an attempt's identity tokens and externally stored secrets from a server. */
@FunctionalInterface
public interface Credentials {
  sealed interface Result {}

  /** The secrets (none unless requested), and the tokens by the variables that name their files. */
  record Granted(TaskSecrets secrets, Map<String, String> tokens, long lifetimeMs)
      implements Result {
    @Override
    public String toString() {
      return secrets + ", and tokens for " + tokens.keySet();
    }
  }

  /** A later request may succeed. */
  record Unavailable(String reason) implements Result {}

  /** A permanent rejection, whose message has an error code. */
  record Rejected(String message) implements Result {}

  /** Requests the attempt's credentials, blocking until there is a result. */
  Result read(AttemptKey key, boolean withSecrets);
}
