package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Identity;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.Map;
import java.util.TreeMap;

/** The keys of {@code identity}. Those for AWS and Azure set SDK environment variables. */
public final class IdentityKeys {
  private static final String VARIABLE = "SIGNALBOX_IDENTITY_FILE";
  private static final Type<String> AUDIENCE =
      Type.text("text", Identity::isAudience, Identity.AUDIENCE_FORM);
  private static final Type<String> ID = Type.text("text", text -> !text.isBlank(), "an id");
  private static final KeyTable<Identity> TABLE = new KeyTable<>("identity");
  private static final Key<Identity, String> AWS_ROLE =
      TABLE.key(
          "aws-role",
          Type.text(
              "text",
              text -> text.startsWith("arn:") || text.startsWith("${"),
              "a role's ARN, such as arn:aws:iam::123456789012:role/etl"),
          "The ARN of the IAM role that the AWS SDKs assume. The audience is `sts.amazonaws.com`.");
  private static final Key<Identity, String> AZURE_TENANT =
      TABLE.key("azure-tenant", ID, "The id of the Microsoft Entra tenant.");
  private static final Key<Identity, String> AZURE_CLIENT =
      TABLE.key(
          "azure-client",
          ID,
          "The client id of the application or managed identity. The audience is `api://AzureADTokenExchange`.");
  private static final Key<Identity, String> GOOGLE_PROVIDER =
      TABLE
          .key(
              "google-provider",
              Type.text(
                  "text",
                  Identity::isGoogleProvider,
                  "projects/NUMBER/locations/global/workloadIdentityPools/POOL/providers/PROVIDER"),
              "The workload identity provider, as `projects/NUMBER/locations/global/workloadIdentityPools/POOL/providers/PROVIDER`. The audience is this name after `//iam.googleapis.com/`.")
          .from(Identity::googleProvider);
  private static final Key<Identity, String> GOOGLE_ACCOUNT =
      TABLE
          .key(
              "google-service-account",
              Type.text(
                  "text", Identity::isGoogleServiceAccount, "a service account's email address"),
              "The service account to impersonate. Without it, the task acts as its own principal.")
          .from(Identity::googleServiceAccount);
  private static final Key<Identity, String> GOOGLE_PROJECT =
      TABLE.key(
          "google-project",
          ID,
          "The id of the project that Google's libraries and `gcloud` use by default, as for BigQuery jobs.");

  private static final Key<Identity, Map<String, String>> FILES =
      TABLE
          .key(
              "files",
              Type.variables(Identity.FILES_MAX),
              "Other tokens, as `{VARIABLE: AUDIENCE}`. Each variable holds the path of a token's file.")
          .from(Identity::files);

  private IdentityKeys() {}

  static Key<TaskSpec, Object> identity(KeyTable<TaskSpec> table) {
    return table
        .key(
            "identity",
            Type.anyOf(Type.STRING, TABLE.type()),
            "[Identity tokens](../guides/identity.md) for the task: an audience, whose token is in the file `$SIGNALBOX_IDENTITY_FILE`, or a [map](#identity).")
        .from(
            task ->
                task.get(TaskOption.IDENTITY).isNone()
                    ? null
                    : TABLE.write(task.get(TaskOption.IDENTITY)));
  }

  /** Reads {@code identity}, and adds the AWS and Azure SDK variables to {@code env}. */
  public static Identity read(Fields task, String key, Map<String, String> env) {
    if (!task.has(key)) {
      return Identity.NONE;
    }
    if (!task.holds(key, YamlNode.Mapping.class)) {
      return AUDIENCE
          .parser()
          .apply(task, key)
          .map(audience -> new Identity(Map.of(VARIABLE, audience), "", ""))
          .orElse(Identity.NONE);
    }
    Fields map = task.nested(key, TABLE.names());
    Map<String, String> files = new TreeMap<>(FILES.get(map));
    if (AWS_ROLE.isIn(map)) {
      env.put("AWS_ROLE_ARN", AWS_ROLE.get(map));
      files.putIfAbsent("AWS_WEB_IDENTITY_TOKEN_FILE", "sts.amazonaws.com");
    }
    if (GOOGLE_PROJECT.isIn(map)) {
      env.put("GOOGLE_CLOUD_PROJECT", GOOGLE_PROJECT.get(map));
      env.put("CLOUDSDK_CORE_PROJECT", GOOGLE_PROJECT.get(map));
    }
    if (AZURE_TENANT.isIn(map) != AZURE_CLIENT.isIn(map)) {
      task.report(key, ErrorCode.JOB_INVALID_VALUE, "needs both azure-tenant and azure-client");
    } else if (AZURE_CLIENT.isIn(map)) {
      env.put("AZURE_TENANT_ID", AZURE_TENANT.get(map));
      env.put("AZURE_CLIENT_ID", AZURE_CLIENT.get(map));
      // DefaultAzureCredential looks for a token file only if this is set too.
      env.putIfAbsent("AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com/");
      files.putIfAbsent("AZURE_FEDERATED_TOKEN_FILE", "api://AzureADTokenExchange");
    }
    return new Identity(files, GOOGLE_PROVIDER.get(map), GOOGLE_ACCOUNT.get(map));
  }
}
