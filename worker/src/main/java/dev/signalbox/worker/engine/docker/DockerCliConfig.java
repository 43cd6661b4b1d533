package dev.signalbox.worker.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.worker.engine.container.CredentialProgram;
import dev.signalbox.worker.engine.container.RegistryLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The daemon and the registry logins that the {@code docker} command would use. The messages of
 * IOExceptions are for users.
 */
public final class DockerCliConfig {
  private final Map<String, String> environment;
  private final Path directory;

  public DockerCliConfig(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
    String named = variable("DOCKER_CONFIG");
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    directory = named.isEmpty() ? Path.of(home, ".docker") : Path.of(named);
  }

  private String variable(String name) {
    return environment.getOrDefault(name, "");
  }

  /** The daemon that {@code DOCKER_HOST} or the current context selects; empty for the default. */
  public Optional<DockerHost> host() throws IOException {
    String host = variable("DOCKER_HOST");
    if (!host.isEmpty()) {
      boolean tls = !(variable("DOCKER_TLS_VERIFY") + variable("DOCKER_TLS")).isEmpty();
      return Optional.of(parse("DOCKER_HOST", host, tls));
    }
    String context = variable("DOCKER_CONTEXT");
    if (context.isEmpty()) {
      context = read(directory.resolve("config.json")).path("currentContext").asText();
    }
    if (context.isEmpty() || context.equals("default")) {
      return Optional.empty();
    }
    String id = Hashes.sha256Hex(context.getBytes(UTF_8));
    String source = "the Docker context \"" + context + "\"";
    JsonNode endpoint =
        read(directory.resolve("contexts/meta/" + id + "/meta.json")).at("/Endpoints/docker");
    if (endpoint.isMissingNode()) {
      throw new IOException(source + " does not exist");
    }
    boolean tls =
        endpoint.path("SkipTLSVerify").asBoolean()
            || Files.exists(directory.resolve("contexts/tls/" + id + "/docker"));
    return Optional.of(parse(source, endpoint.path("Host").asText(), tls));
  }

  private static DockerHost parse(String source, String host, boolean tls) throws IOException {
    if (tls && host.startsWith("tcp://")) {
      throw new IOException(source + " uses TLS, which is not supported");
    }
    try {
      return DockerHost.parse(host);
    } catch (IllegalArgumentException e) {
      throw new IOException(source + " " + e.getMessage(), e);
    }
  }

  /** What {@code docker login} has stored for an image's registry, in the form of the API. */
  Optional<ObjectNode> login(String image) throws IOException {
    String registry = RegistryLogin.registryOf(image);
    JsonNode config = read(directory.resolve("config.json"));
    String helper =
        config.path("credHelpers").path(registry).asText(config.path("credsStore").asText());
    if (!helper.isEmpty()) {
      return fromHelper("docker-credential-" + helper, registry);
    }
    for (Map.Entry<String, JsonNode> entry : config.path("auths").properties()) {
      if (hostOf(entry.getKey()).equals(hostOf(registry))) {
        return fromFile(entry.getValue(), registry);
      }
    }
    return Optional.empty();
  }

  private static String hostOf(String address) {
    return address.replaceFirst("^https?://", "").replaceFirst("/.*", "");
  }

  private static Optional<ObjectNode> fromFile(JsonNode entry, String registry) throws IOException {
    ObjectNode login = Json.MAPPER.createObjectNode();
    for (String key : List.of("username", "password", "identitytoken", "registrytoken")) {
      if (entry.hasNonNull(key)) {
        login.set(key, entry.get(key));
      }
    }
    try {
      String[] pair =
          new String(Base64.getDecoder().decode(entry.path("auth").asText()), UTF_8).split(":", 2);
      if (pair.length == 2) {
        login.put("username", pair[0]).put("password", pair[1]);
      }
    } catch (IllegalArgumentException e) {
      throw new IOException("the login for " + registry + " in config.json is not Base64", e);
    }
    return login.isEmpty() ? Optional.empty() : Optional.of(login.put("serveraddress", registry));
  }

  private Optional<ObjectNode> fromHelper(String helper, String registry) throws IOException {
    CredentialProgram.Result result =
        CredentialProgram.run(List.of(find(helper), "get"), environment, registry);
    if (result.exitCode() != 0) {
      // Docker credential helpers print their errors to stdout, so read both streams.
      String error = (result.stdout() + result.stderr()).strip().lines().findFirst().orElse("");
      if (error.startsWith("credentials not found")) {
        return Optional.empty();
      }
      throw new IOException(helper + " failed with " + result + ": " + error);
    }
    JsonNode answer = json(result.stdout(), "the output of " + helper);
    String user = answer.path("Username").asText();
    String secret = answer.path("Secret").asText();
    return Optional.of(
        user.equals("<token>")
            ? Json.MAPPER
                .createObjectNode()
                .put("identitytoken", secret)
                .put("serveraddress", registry)
            : new RegistryLogin(registry, user, secret).json());
  }

  private String find(String program) throws IOException {
    for (String each : variable("PATH").split(":", -1)) {
      if (!each.isEmpty() && Files.isExecutable(Path.of(each, program))) {
        return Path.of(each, program).toString();
      }
    }
    throw new IOException(program + " is not on the PATH");
  }

  private static JsonNode read(Path file) throws IOException {
    return json(Files.exists(file) ? Files.readString(file) : "", file.toString());
  }

  private static JsonNode json(String text, String source) throws IOException {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      // Omit the cause, because it quotes text that may contain credentials.
      throw new IOException(source + " is not JSON");
    }
  }
}
