package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.Optional;

/**
 * As which OS user the tasks of a namespace run, and what they may use. {@link #ANY} in a list
 * allows everything.
 *
 * @param namespace {@link Grants#EVERY} for the default policy
 * @param user an account's name, UID, UID:GID or {@link #SERVER}; empty if nothing may run
 * @param mounts host directories and volumes, each optionally followed by {@code :ro}
 * @param dataSources names, and kinds of URL such as {@code postgresql:}
 * @param containerUsers the allowed values of {@code container.user}
 */
public record NamespacePolicy(
    String namespace,
    String user,
    List<String> engines,
    List<String> mounts,
    List<String> dataSources,
    List<String> networks,
    List<String> containerUsers)
    implements AuthRecord {
  public static final Kind<NamespacePolicy> KIND =
      new Kind<>(4, NamespacePolicy.class, NamespacePolicy::read);

  /** Stands for the OS user of the server or worker. */
  public static final String SERVER = "server";

  public static final String ANY = "*";

  /** Applies in a cluster that is not secured, to namespaces without a policy. */
  public static final NamespacePolicy OPEN = unrestricted("");

  public NamespacePolicy {
    engines = List.copyOf(engines);
    mounts = List.copyOf(mounts);
    dataSources = List.copyOf(dataSources);
    networks = List.copyOf(networks);
    containerUsers = List.copyOf(containerUsers);
  }

  public static NamespacePolicy unrestricted(String namespace) {
    List<String> any = List.of(ANY);
    return new NamespacePolicy(namespace, SERVER, any, any, any, any, any);
  }

  /** The namespace's own policy, or else the default policy. */
  public static Optional<NamespacePolicy> stored(AuthState auth, String namespace) {
    return auth.get(KIND, namespace).or(() -> auth.get(KIND, Grants.EVERY));
  }

  /** The rules for a namespace's tasks. A secured cluster allows nothing without a policy. */
  public static NamespacePolicy effective(AuthState auth, String namespace) {
    Optional<NamespacePolicy> stored = stored(auth, namespace);
    if (stored.isPresent()) {
      return stored.get().in(namespace);
    }
    List<String> none = List.of();
    return auth.enforced()
        ? new NamespacePolicy(namespace, "", none, none, none, none, none)
        : OPEN;
  }

  private NamespacePolicy in(String other) {
    return new NamespacePolicy(other, user, engines, mounts, dataSources, networks, containerUsers);
  }

  public boolean runsAsServer() {
    return user.equals(SERVER);
  }

  public boolean isUnrestricted() {
    return equals(unrestricted(namespace));
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return namespace;
  }

  @Override
  public void write(ByteWriter out) {
    out.string(namespace).string(user);
    for (List<String> list : List.of(engines, mounts, dataSources, networks, containerUsers)) {
      out.strings(list, list.size());
    }
  }

  public static NamespacePolicy read(ByteReader in) {
    return new NamespacePolicy(
        in.string(),
        in.string(),
        in.strings(),
        in.strings(),
        in.strings(),
        in.strings(),
        in.strings());
  }
}
