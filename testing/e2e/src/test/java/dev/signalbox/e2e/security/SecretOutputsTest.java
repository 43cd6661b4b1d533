package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.TestServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SecretOutputsTest {
  private static final String TOKEN = "tok-4f9a\"b7";

  @TempDir Path temp;

  private String job(String tasks) throws Exception {
    Files.writeString(temp.resolve("token"), TOKEN);
    String login =
        """
        version: 2
        name: api
        defaults: {workdir: %s}
        tasks:
          login:
            secret-outputs: token
            script: |
              echo "got $(cat token)"
              echo "token=$(cat token)" >>"$SIGNALBOX_VALUES"
        """
            .formatted(temp);
    return Files.writeString(temp.resolve("api.yaml"), login + tasks.indent(2)).toString();
  }

  @Test
  void onlyTheTasksOfTheRunAndItsRetryGetTheValue() throws Exception {
    String job =
        job(
            """
            query:
              needs: login
              secret-outputs: reversed
              sql: SELECT reverse(${tasks.login.token}) AS "values.reversed"
            shown:
              needs: login
              optional: true
              sql: |
                SELECT md5(${tasks.login.token}), [${tasks.login.token}], {a: ${tasks.login.token}};
                SELECT cast(${tasks.login.token} AS int);
            lines:
              optional: true
              secret-outputs: key
              script: printf 'key=a\\n%%s\\n' "$(cat token)" >>"$SIGNALBOX_VALUES"
            wrapped:
              optional: true
              secret-outputs: key
              script: echo "key=$(seq -s '' 10 41 | head -c 64 | base64)" >>"$SIGNALBOX_VALUES"
            pin:
              secret-outputs: pin
              script: echo pin=4815 >>"$SIGNALBOX_VALUES"
            call:
              needs: [login, query]
              params: {header: "Bearer ${tasks.login.token}"}
              job:
                params: {header: ""}
                tasks:
                  use:
                    env: {HEADER: "${params.header}"}
                    script: echo "$HEADER" | tee -a %1$s/seen; test -e %1$s/fixed
            """
                .formatted(temp));
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      ClusterClient cli = ClusterClient.of(server);
      cli.fails("run", job);
      Files.createFile(temp.resolve("fixed"));
      Files.delete(temp.resolve("token"));
      cli.succeeds("retry", "r1", "--failed");

      assertThat(Files.readAllLines(temp.resolve("seen")))
          .containsExactly("Bearer " + TOKEN, "Bearer " + TOKEN);
      assertThat(cli.succeeds("logs", "r1")).contains("got ***", "Bearer ***");
      assertThat(cli.succeeds("status", "r1"))
          .contains("token=***", "secret.short", "a line is not NAME=VALUE", "base64 -w0")
          .doesNotContain("sealed:");
      assertThat(cli.fails("run", job, "--task", "call", "--from", "r1"))
          .contains("only a retry can reuse the secret outputs");
    }
    try (Stream<Path> files = Files.walk(temp.resolve("data"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .as("%s", file)
            .doesNotContain("tok-4f9a", "a9f4-kot");
      }
    }
  }

  @Test
  void aUseThatWouldExposeOrMisreadTheValueFails() throws Exception {
    String job =
        job(
            """
            argument: {needs: login, command: [echo, "${tasks.login.token}"]}
            condition: {needs: login, if: 'tasks.login.token == "x"', script: "true"}
            loop: {needs: login, for-each: "${tasks.login.token}", script: "true"}
            copy:
              needs: login
              env: {T: "${tasks.login.token}"}
              script: echo "copy=$T" >>"$SIGNALBOX_VALUES"
            """);
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      ClusterClient cli = ClusterClient.of(server);
      cli.fails("run", job);

      String status = cli.succeeds("status", "r1", "--json");
      for (String why :
          List.of(
              "pass it in",
              "is secret, so only",
              "cannot be a loop",
              "contains the value of a secret")) {
        assertThat(status).contains(why).doesNotContain("tok-4f9a");
      }
    }
  }
}
