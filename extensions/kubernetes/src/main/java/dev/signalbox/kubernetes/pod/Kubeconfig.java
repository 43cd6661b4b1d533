package dev.signalbox.kubernetes.pod;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The current context of a kubeconfig, with the fields that the client library ignores or reads
 * differently from kubectl.
 *
 * @param client the library's configuration, without the result of a credential plugin
 * @param directory what relative paths of the user are resolved against
 */
record Kubeconfig(Config client, Cluster cluster, AuthInfo user, Path directory) {
  /**
   * Reads the file, or else {@code KUBECONFIG}, {@code ~/.kube/config} or the pod's service
   * account. An exception has a message for users.
   */
  static Kubeconfig read(Optional<Path> file) throws IOException {
    List<File> files =
        file.map(path -> List.of(path.toAbsolutePath().toFile()))
            .orElseGet(Kubeconfig::defaultFiles);
    if (files.isEmpty()) {
      return new Kubeconfig(Config.autoConfigure(null), new Cluster(), new AuthInfo(), Path.of(""));
    }
    for (File each : files) {
      if (!each.canRead()) {
        throw new IOException(each + " does not exist or is not readable");
      }
    }
    Kubeconfig read = merge(files.stream().map(KubeConfigUtils::parseConfig).toList());
    if (file.isEmpty()) {
      Config.configFromSysPropsOrEnvVars(read.client);
    }
    read.applyProxy();
    read.applyImpersonation();
    return read;
  }

  private static List<File> defaultFiles() {
    return Config.getKubeconfigFilenames().stream()
        .map(name -> new File(name).getAbsoluteFile())
        .filter(each -> each.isFile() && each.length() > 0)
        .toList();
  }

  /** As in kubectl, the first file that defines a name wins. */
  private static Kubeconfig merge(List<io.fabric8.kubernetes.api.model.Config> files)
      throws IOException {
    String current =
        files.stream()
            .map(each -> text(each.getCurrentContext()))
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElseThrow(() -> new IOException("current-context is not set"));
    var contexts = files.stream().flatMap(each -> list(each.getContexts()).stream()).toList();
    var clusters = files.stream().flatMap(each -> list(each.getClusters()).stream()).toList();
    var users = files.stream().flatMap(each -> list(each.getUsers()).stream()).toList();
    Context context = find("context", current, contexts, NamedContext::getName).getContext();
    Cluster cluster =
        find("cluster", context.getCluster(), clusters, NamedCluster::getName).getCluster();
    AuthInfo user = new AuthInfo();
    if (!text(context.getUser()).isEmpty()) {
      NamedAuthInfo named = find("user", context.getUser(), users, NamedAuthInfo::getName);
      user = Objects.requireNonNullElse(named.getUser(), user);
      // Otherwise the client library would run the credential plugin itself.
      named.setUser(user.edit().withExec(null).build());
    }
    Config client = Config.empty();
    KubeConfigUtils.merge(
        client, current, files.toArray(io.fabric8.kubernetes.api.model.Config[]::new));
    File source = KubeConfigUtils.getFileWithNamedAuthInfo(client.getCurrentContext());
    return new Kubeconfig(
        client, cluster, user, source == null ? Path.of("") : source.toPath().resolveSibling(""));
  }

  private static <T> T find(String kind, String name, List<T> all, Function<T, String> nameOf)
      throws IOException {
    return all.stream()
        .filter(each -> text(name).equals(nameOf.apply(each)))
        .findFirst()
        .orElseThrow(() -> new IOException("%s \"%s\" is not defined".formatted(kind, name)));
  }

  /** Uses the proxy for both HTTP and HTTPS. The client library would bypass it for HTTPS. */
  private void applyProxy() throws IOException {
    String proxy = text(cluster.getProxyUrl());
    if (proxy.isEmpty()) {
      return;
    }
    if (!proxy.startsWith("http://")) {
      throw new IOException(
          "proxy-url supports only http://, not " + proxy.replaceFirst("(?s)(?<=://).*", ""));
    }
    client.setHttpProxy(proxy);
    client.setHttpsProxy(proxy);
    client.setNoProxy(new String[0]);
  }

  private void applyImpersonation() throws IOException {
    if (!text(user.getAsUid()).isEmpty()) {
      throw new IOException("as-uid is not supported");
    }
    if (!text(user.getAs()).isEmpty()) {
      client.setImpersonateUsername(user.getAs());
      client.setImpersonateGroups(list(user.getAsGroups()).toArray(String[]::new));
      client.setImpersonateExtras(user.getAsUserExtra());
    }
  }

  static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  static <T> List<T> list(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  /** Omits the credentials. */
  @Override
  public String toString() {
    return client.getMasterUrl();
  }
}
