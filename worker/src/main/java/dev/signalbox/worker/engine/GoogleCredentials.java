package dev.signalbox.worker.engine;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.job.Identity;
import java.nio.charset.StandardCharsets;

/** The configuration with which Google's libraries exchange a task's token for an access token. */
final class GoogleCredentials {
  static final String VARIABLE = "GOOGLE_APPLICATION_CREDENTIALS";
  static final String GCLOUD_VARIABLE = "CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE";

  private GoogleCredentials() {}

  static byte[] of(Identity identity, String tokenFile) {
    ObjectNode config = JsonNodeFactory.instance.objectNode();
    config.put("type", "external_account");
    config.put("audience", identity.googleAudience());
    config.put("subject_token_type", "urn:ietf:params:oauth:token-type:jwt");
    config.put("token_url", "https://sts.googleapis.com/v1/token");
    config.putObject("credential_source").put("file", tokenFile);
    if (!identity.googleServiceAccount().isEmpty()) {
      config.put(
          "service_account_impersonation_url",
          "https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/%s:generateAccessToken"
              .formatted(identity.googleServiceAccount()));
    }
    return config.toString().getBytes(StandardCharsets.UTF_8);
  }
}
