package dev.signalbox.server.rpc;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;

/**
 * The identity and permissions of a caller.
 *
 * @param name a token's or user's name, or a server's or worker's id
 * @param tokenId empty without a token
 */
public record Caller(Kind kind, String name, String tokenId, Grants grants) {
  /** Anyone, in a cluster that does not require credentials. */
  public static final Caller ANONYMOUS = new Caller(Kind.ANONYMOUS, "anonymous", "", Grants.ALL);

  /** A caller that has not been identified, as in a public call. */
  public static final Caller NOBODY = new Caller(Kind.ANONYMOUS, "anonymous", "", Grants.NONE);

  /** A server that has shown only the cluster's shared key, which does not say which one it is. */
  public static final Caller SERVER = new Caller(Kind.SERVER, "server", "", Grants.NONE);

  /** A worker that has presented only the shared key, so its id is unknown. */
  public static final Caller WORKER = new Caller(Kind.WORKER, "worker", "", Grants.NONE);

  /** This server, acting on its own. */
  public static final Caller SYSTEM = new Caller(Kind.SYSTEM, "system", "", Grants.ALL);

  /** The id of the owner token in a data directory. It is not replicated, and cannot be revoked. */
  public static final String OWNER_TOKEN_ID = "0".repeat(2 * Credential.ID_BYTES);

  public enum Kind {
    ANONYMOUS,
    /** Identified by an API token or a login session. */
    USER,
    /** Identified by a server join token. */
    NEW_SERVER,
    /** Identified by a worker join token. */
    NEW_WORKER,
    SERVER,
    WORKER,
    SYSTEM
  }

  /** Whether the caller's token can be revoked, so that checking it needs up-to-date state. */
  public boolean isRevocable() {
    return !tokenId.isEmpty() && !tokenId.equals(OWNER_TOKEN_ID);
  }

  /** Throws unless the caller has the role. {@link Grants#EVERY} stands for all namespaces. */
  public void require(Role role, String namespace) {
    if (!grants.allows(role, namespace)) {
      throw AuthErrors.lacks(this, Grants.text(role, namespace));
    }
  }
}
