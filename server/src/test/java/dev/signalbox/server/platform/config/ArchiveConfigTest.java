package dev.signalbox.server.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveConfigTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "logs",
        "s3://",
        "s3://Logs",
        "s3://logs//a",
        "s3://logs/a/../b",
        "s3://logs/a b",
        "s3://me:secret@logs"
      })
  void invalidUrlsAreRejectedWithoutBeingShown(String url) {
    assertThat(ConfigLoader.load(List.of("--archive.url", url)).toString())
        .contains("archive.url: the value is not of the form s3://BUCKET/PATH");
  }

  @Test
  void thereIsNoDefaultEndpoint() {
    assertThat(ConfigLoader.load(List.of("--archive.url=s3://logs/")).toString())
        .contains("needs s3.endpoint");
    assertThatThrownBy(() -> S3Config.fromEnvironment(Map.of()))
        .hasMessageContaining("AWS_ENDPOINT_URL");
  }

  private static String sessionToken(String variable, String key, String value) {
    var settings = new Settings(List.of(new Settings.Given(key, List.of(value), false, "test")));
    return S3Config.from(settings, Map.of("AWS_SESSION_TOKEN", variable)).sessionToken();
  }

  @Test
  void theSessionTokenOfTheEnvironmentGoesWithItsKey() {
    assertThat(sessionToken("token", "s3.region", "eu")).isEqualTo("env:AWS_SESSION_TOKEN");
    assertThat(sessionToken("", "s3.region", "eu")).isEmpty();
    assertThat(sessionToken("token", "s3.access-key", "file:/key")).isEmpty();
    assertThat(sessionToken("token", "s3.session-token", "none")).isEmpty();
    assertThat(sessionToken("token", "s3.session-token", "file:/token")).isEqualTo("file:/token");
  }

  @Test
  void credentialsMustBeReferences() {
    ConfigResult result =
        ConfigLoader.load(
            List.of("--s3.secret-key=hunter2", "--s3.endpoint=http://me:hunter2@127.0.0.1"));
    assertThat(result.toString())
        .contains("s3.secret-key: the value", "s3.endpoint: the value")
        .doesNotContain("hunter2");
  }
}
