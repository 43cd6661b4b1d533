package dev.signalbox.worker.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DockerCliConfigTest {
  /** The SHA-256 of "rootless". */
  private static final String CONTEXT_ID =
      "12b961af5feb3e9d39f93b2cefb9a1a944f18d02cca0cac2f04f5a982240605f";

  @TempDir Path temp;
  private final Map<String, String> environment = new HashMap<>();

  private DockerCliConfig config(String json) throws IOException {
    Files.writeString(temp.resolve("config.json"), json.replace('\'', '"'));
    environment.put("DOCKER_CONFIG", temp.toString());
    environment.put("PATH", temp.toString());
    return new DockerCliConfig(environment);
  }

  @Test
  void theVariableWinsOverTheCurrentContext() throws Exception {
    Files.writeString(
        Files.createDirectories(temp.resolve("contexts/meta/" + CONTEXT_ID)).resolve("meta.json"),
        "{\"Endpoints\": {\"docker\": {\"Host\": \"unix:///context.sock\"}}}");
    assertThat(config("{}").host()).isEmpty();
    String current = "{'currentContext': 'rootless'}";
    assertThat(config(current).host()).contains(DockerHost.parse("unix:///context.sock"));
    environment.put("DOCKER_CONTEXT", "default");
    assertThat(config(current).host()).isEmpty();
    environment.put("DOCKER_HOST", "unix:///variable.sock");
    assertThat(config(current).host()).contains(DockerHost.parse("unix:///variable.sock"));
  }

  @Test
  void unsupportedTransportsAreNamed() {
    assertThatThrownBy(() -> config("{'currentContext': 'gone'}").host())
        .hasMessageContaining("\"gone\" does not exist");
    environment.put("DOCKER_HOST", "ssh://ann@build.invalid");
    assertThatThrownBy(() -> config("{}").host()).hasMessageStartingWith("DOCKER_HOST uses ssh://");
    environment.put("DOCKER_HOST", "tcp://127.0.0.1:2376");
    environment.put("DOCKER_TLS_VERIFY", "1");
    assertThatThrownBy(() -> config("{}").host()).hasMessageStartingWith("DOCKER_HOST uses TLS");
  }

  @Test
  void aStoredLoginIsUsedOnlyForItsRegistry() throws Exception {
    DockerCliConfig config =
        config("{'auths': {'https://index.docker.io/v1/': {'auth': 'YW5uOmE6Yg=='}}}");
    assertThat(config.login("team/etl").orElseThrow().path("password").asText()).isEqualTo("a:b");
    assertThat(config.login("registry.example/team/etl")).isEmpty();
  }

  @Test
  void aRegistrysHelperWinsOverTheStore() throws Exception {
    Path helper =
        Files.writeString(
            temp.resolve("docker-credential-own"),
            """
            #!/bin/sh
            read -r registry
            case "$1 $registry" in
              'get a.example') echo warning >&2; echo '{"Username": "ann", "Secret": "s"}';;
              'get b.example') echo '{"Username": "<token>", "Secret": "t"}';;
              *) echo credentials not found in native keychain; exit 1;;
            esac
            """);
    Files.setPosixFilePermissions(helper, PosixFilePermissions.fromString("rwx------"));
    DockerCliConfig config =
        config(
            "{'credsStore': 'absent',"
                + " 'credHelpers': {'a.example': 'own', 'b.example': 'own', 'c.example': 'own'}}");
    assertThat(config.login("a.example/i").orElseThrow().path("password").asText()).isEqualTo("s");
    assertThat(config.login("b.example/i").orElseThrow().path("identitytoken").asText())
        .isEqualTo("t");
    assertThat(config.login("c.example/i")).isEmpty();
    assertThatThrownBy(() -> config.login("i"))
        .hasMessage("docker-credential-absent is not on the PATH");
  }
}
