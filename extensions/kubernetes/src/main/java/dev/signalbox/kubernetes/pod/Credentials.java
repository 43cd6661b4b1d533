package dev.signalbox.kubernetes.pod;

import static dev.signalbox.kubernetes.pod.Kubeconfig.list;
import static dev.signalbox.kubernetes.pod.Kubeconfig.text;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.worker.engine.container.CredentialProgram;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What authenticates the user of a kubeconfig. Absent parts are empty.
 *
 * @param certificate PEM in Base64, as is the key
 * @param expires when they must be read again
 */
record Credentials(String token, String certificate, String key, Instant expires) {
  private static final Duration REREAD_FILES = Duration.ofMinutes(1);
  private static final int STDERR_CHARS_MAX = 300;

  /** Reads the files that the kubeconfig names, or runs its plugin. */
  static Credentials of(Kubeconfig kubeconfig) throws IOException {
    AuthInfo user = kubeconfig.user();
    Config client = kubeconfig.client();
    String token =
        text(user.getTokenFile()).isEmpty()
            ? text(user.getToken())
            : Files.readString(kubeconfig.directory().resolve(user.getTokenFile())).strip();
    String certificate = data(client.getClientCertData(), client.getClientCertFile());
    if (user.getExec() != null && token.isEmpty() && certificate.isEmpty()) {
      return fromPlugin(kubeconfig);
    }
    String key = data(client.getClientKeyData(), client.getClientKeyFile());
    return new Credentials(token, certificate, key, Instant.now().plus(REREAD_FILES));
  }

  private static String data(@Nullable String inline, @Nullable String file) throws IOException {
    return text(inline).isEmpty() && !text(file).isEmpty()
        ? base64(Files.readString(Path.of(text(file))))
        : text(inline);
  }

  private static String base64(String pem) {
    return Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.UTF_8));
  }

  private static Credentials fromPlugin(Kubeconfig kubeconfig) throws IOException {
    ExecConfig exec = kubeconfig.user().getExec();
    String plugin = "the credential plugin " + exec.getCommand();
    if (text(exec.getInteractiveMode()).equals("Always")) {
      throw new IOException(plugin + " has interactiveMode: Always, and a server has no terminal");
    }
    CredentialProgram.Result result = run(kubeconfig);
    if (result.exitCode() != 0) {
      String stderr = result.stderr().strip();
      throw new IOException(
          "%s failed with %s: %s"
              .formatted(
                  plugin,
                  result,
                  stderr.substring(Math.max(0, stderr.length() - STDERR_CHARS_MAX))));
    }
    JsonNode status;
    try {
      status = new ObjectMapper().readTree(result.stdout()).path("status");
    } catch (JsonProcessingException e) {
      // Omit the cause, because it quotes output that may contain credentials.
      throw new IOException(plugin + " did not print JSON");
    }
    String expires = status.path("expirationTimestamp").asText("");
    Credentials printed =
        new Credentials(
            status.path("token").asText(""),
            base64(status.path("clientCertificateData").asText("")),
            base64(status.path("clientKeyData").asText("")),
            expires.isEmpty() ? Instant.MAX : OffsetDateTime.parse(expires).toInstant());
    if (printed.token.isEmpty() && (printed.certificate.isEmpty() || printed.key.isEmpty())) {
      throw new IOException(plugin + " printed neither a token nor a certificate with its key");
    }
    return printed;
  }

  private static CredentialProgram.Result run(Kubeconfig kubeconfig) throws IOException {
    ExecConfig exec = kubeconfig.user().getExec();
    String command = text(exec.getCommand());
    List<String> argv = new ArrayList<>(list(exec.getArgs()));
    argv.addFirst(
        command.contains("/") ? kubeconfig.directory().resolve(command).toString() : command);
    Map<String, String> variables = new HashMap<>();
    list(exec.getEnv()).forEach(each -> variables.put(each.getName(), text(each.getValue())));
    variables.put("KUBERNETES_EXEC_INFO", execInfo(kubeconfig));
    try {
      return CredentialProgram.run(argv, variables, "");
    } catch (IOException e) {
      throw new IOException((e.getMessage() + " " + text(exec.getInstallHint())).strip(), e);
    }
  }

  private static String execInfo(Kubeconfig kubeconfig) throws IOException {
    ExecConfig exec = kubeconfig.user().getExec();
    ObjectNode info = JsonNodeFactory.instance.objectNode().put("kind", "ExecCredential");
    ObjectNode spec =
        info.put("apiVersion", exec.getApiVersion()).putObject("spec").put("interactive", false);
    if (Boolean.TRUE.equals(exec.getProvideClusterInfo())) {
      Cluster cluster = kubeconfig.cluster();
      ObjectNode json = Serialization.unmarshal(Serialization.asJson(cluster), ObjectNode.class);
      for (JsonNode extension : json.path("extensions")) {
        if (extension.path("name").asText().equals("client.authentication.k8s.io/exec")) {
          json.set("config", extension.path("extension"));
        }
      }
      String authority =
          data(cluster.getCertificateAuthorityData(), kubeconfig.client().getCaCertFile());
      json.put("certificate-authority-data", authority);
      spec.set("cluster", json.remove(List.of("extensions", "certificate-authority")));
    }
    return info.toString();
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "credentials until " + expires;
  }
}
