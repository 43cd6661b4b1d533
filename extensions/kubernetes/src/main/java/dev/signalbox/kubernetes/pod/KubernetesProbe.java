package dev.signalbox.kubernetes.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.server.platform.config.KubernetesConfig;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Asks an API server what this worker may do, for {@code signalbox doctor}. It creates nothing. */
public final class KubernetesProbe {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

  /** The rules of docs/kubernetes-role.yaml. */
  private enum Rule {
    PODS("", "pods", "", "create get list watch patch delete"),
    LOGS("", "pods", "log", "get"),
    SECRETS("", "secrets", "", "create"),
    EXEC("", "pods", "exec", "get create"),
    TOKENS("", "secrets", "", "patch"),
    ARGO_SECRETS("", "secrets", "", "delete"),
    WORKFLOWS("argoproj.io", "workflows", "", "create get list watch update");

    private final String group;
    private final String resource;
    private final String subresource;
    private final String verbs;

    Rule(String group, String resource, String subresource, String verbs) {
      this.group = group;
      this.resource = resource;
      this.subresource = subresource;
      this.verbs = verbs;
    }
  }

  /**
   * The result of the probe. A permission reads like "create pods/exec".
   *
   * @param denied the missing permissions that every pod needs
   * @param deniedForFiles those that only artifacts, large assets, large results and token files
   *     need
   * @param deniedForArgo those that only Argo needs; empty if Argo was not checked
   */
  public record Facts(
      String version,
      List<String> denied,
      List<String> deniedForFiles,
      List<String> deniedForArgo,
      boolean hasWorkflows) {}

  private final KubernetesClient client;
  private final String namespace;

  private KubernetesProbe(KubernetesClient client, String namespace) {
    this.client = client;
    this.namespace = namespace;
  }

  /** Uses a new connection. An exception has a message for users. */
  public static Facts ask(KubernetesConfig place, boolean argo) throws IOException {
    try (var connection = new ClusterConnection(place.kubeconfig(), _ -> {})) {
      return new KubernetesProbe(connection.client(), place.namespace()).ask(argo);
    } catch (KubernetesClientException e) {
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      throw new IOException(
          e.getStatus() != null
              ? Pods.errorMessage(e)
              : Objects.requireNonNullElse(root.getMessage(), "the connection failed"),
          e);
    }
  }

  private Facts ask(boolean argo) throws IOException {
    return new Facts(
        json(client.raw("/version")).path("gitVersion").asText(""),
        denied(Rule.PODS, Rule.LOGS, Rule.SECRETS),
        denied(Rule.EXEC, Rule.TOKENS),
        argo ? denied(Rule.ARGO_SECRETS, Rule.WORKFLOWS) : List.of(),
        argo
            && json(client.raw("/apis/argoproj.io/v1alpha1"))
                .findValuesAsText("name")
                .contains("workflows"));
  }

  private List<String> denied(Rule... rules) throws IOException {
    List<String> denied = new ArrayList<>();
    for (Rule rule : rules) {
      for (String verb : rule.verbs.split(" ", -1)) {
        if (!allowed(rule, verb)) {
          denied.add(
              verb
                  + " "
                  + rule.resource
                  + (rule.subresource.isEmpty() ? "" : "/")
                  + rule.subresource);
        }
      }
    }
    return denied;
  }

  private boolean allowed(Rule rule, String verb) throws IOException {
    ObjectNode review =
        JSON.createObjectNode()
            .put("apiVersion", "authorization.k8s.io/v1")
            .put("kind", "SelfSubjectAccessReview");
    review
        .putObject("spec")
        .putObject("resourceAttributes")
        .put("namespace", namespace)
        .put("group", rule.group)
        .put("resource", rule.resource)
        .put("subresource", rule.subresource)
        .put("verb", verb);
    return json(client.raw(REVIEWS, "POST", review.toString()))
        .path("status")
        .path("allowed")
        .asBoolean();
  }

  /** The client returns null for a path that does not exist. */
  private static JsonNode json(@Nullable String text) throws IOException {
    return JSON.readTree(text == null ? "{}" : text);
  }
}
