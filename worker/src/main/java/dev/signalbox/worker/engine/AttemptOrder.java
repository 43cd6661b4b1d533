package dev.signalbox.worker.engine;

import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Identity;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.VariableReferences;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.value.Values;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What an engine needs to start an attempt.
 *
 * @param key names it; a second order with the same key changes nothing
 * @param job the job's name, for people
 * @param task what to do; parameters are already put into it
 * @param params the values that the task reads, as {@link Values#encoded} has them
 * @param output the file that its frames go to; not made before there is a first frame. The
 *     directory exists.
 * @param files that it finds, by their paths in a directory of their own
 * @param secretFiles the variables that name those of them which hold secrets
 * @param policy of the task's namespace
 * @param lease under which the order was given. Once it is over the attempt must not start, even if
 *     the worker has a new lease.
 * @param source for a SQL task; no disk and no argument list may see it
 * @param logTimes whether log frames get times, which servers of earlier releases cannot read
 */
public record AttemptOrder(
    AttemptKey key,
    String job,
    TaskSpec task,
    Map<String, String> params,
    Path output,
    Map<String, byte[]> files,
    Set<String> secretFiles,
    NamespacePolicy policy,
    LeasePeriod lease,
    SourceLogin source,
    boolean logTimes) {
  /** The variable that names the directory of its files; programs of SQL have it, too. */
  public static final String ASSETS = "SIGNALBOX_ASSETS";

  // Where there are secrets the two lie apart: whoever copies the assets copies no secret.
  private static final String ASSETS_PART = "assets";
  private static final String SECRETS_PART = "secrets";

  public AttemptOrder {
    params = Map.copyOf(params);
    files = Map.copyOf(files);
    secretFiles = Set.copyOf(secretFiles);
  }

  /** Of an attempt that finds no files. */
  public AttemptOrder(
      AttemptKey key, String job, TaskSpec task, Map<String, String> params, Path output) {
    this(
        key,
        job,
        task,
        params,
        output,
        Map.of(),
        Set.of(),
        NamespacePolicy.OPEN,
        LeasePeriod.ENDLESS,
        SourceLogin.NONE,
        false);
  }

  /**
   * The same with files.
   *
   * @param assets by their paths
   * @param secrets by the variables that are to name their files
   */
  public AttemptOrder withFiles(Map<String, byte[]> assets, Map<String, String> secrets) {
    return new AttemptOrder(
            key, job, task, params, output, assets, Set.of(), policy, lease, source, logTimes)
        .withSecretFiles(secrets);
  }

  /** The same with more secrets, by the variables that are to name their files. */
  public AttemptOrder withSecretFiles(Map<String, String> secrets) {
    AttemptOrder order = this;
    for (Map.Entry<String, String> secret : secrets.entrySet()) {
      order =
          order.withSecretFile(secret.getKey(), secret.getValue().getBytes(StandardCharsets.UTF_8));
    }
    return order;
  }

  public AttemptOrder withPolicy(NamespacePolicy other) {
    return new AttemptOrder(
        key, job, task, params, output, files, secretFiles, other, lease, source, logTimes);
  }

  public AttemptOrder withLease(LeasePeriod other) {
    return new AttemptOrder(
        key, job, task, params, output, files, secretFiles, policy, other, source, logTimes);
  }

  public AttemptOrder withSource(SourceLogin other) {
    return new AttemptOrder(
        key, job, task, params, output, files, secretFiles, policy, lease, other, logTimes);
  }

  public AttemptOrder withLogTimes(boolean other) {
    return new AttemptOrder(
        key, job, task, params, output, files, secretFiles, policy, lease, source, other);
  }

  public AttemptOrder withTask(TaskSpec other) {
    return new AttemptOrder(
        key, job, other, params, output, files, secretFiles, policy, lease, source, logTimes);
  }

  /** The same with one more variable. */
  public AttemptOrder withVariable(String name, String value) {
    Map<String, String> env = new TreeMap<>(task.env());
    env.put(name, value);
    return withTask(task.withEnv(env));
  }

  /** The same with one more secret, in a file that this variable is to name. */
  public AttemptOrder withSecretFile(String variable, byte[] content) {
    Map<String, byte[]> all = new TreeMap<>();
    files.forEach(
        (path, bytes) -> all.put(secretFiles.isEmpty() ? ASSETS_PART + "/" + path : path, bytes));
    all.put(secretPath(variable), content);
    Set<String> variables = new TreeSet<>(secretFiles);
    variables.add(variable);
    return new AttemptOrder(
        key, job, task, params, output, all, variables, policy, lease, source, logTimes);
  }

  /** Where a secret's file is among the attempt's files. */
  public static String secretPath(String variable) {
    return SECRETS_PART + "/" + variable;
  }

  /** Its files without the secrets, by their paths in the job. */
  Map<String, byte[]> assets() {
    if (secretFiles.isEmpty()) {
      return files;
    }
    Map<String, byte[]> assets = new TreeMap<>();
    files.forEach(
        (path, bytes) -> {
          if (path.startsWith(ASSETS_PART + "/")) {
            assets.put(path.substring(ASSETS_PART.length() + 1), bytes);
          }
        });
    return assets;
  }

  /** The same with only its secrets left for the engine to write. */
  AttemptOrder withAssetsAlreadyIn(String directory) {
    Map<String, String> more = new TreeMap<>(params);
    more.put(ASSETS, directory);
    Map<String, byte[]> secrets = new TreeMap<>(files);
    secrets.keySet().removeIf(path -> secretFiles.isEmpty() || path.startsWith(ASSETS_PART + "/"));
    return new AttemptOrder(
        key, job, task, more, output, secrets, secretFiles, policy, lease, source, logTimes);
  }

  /** The same with its files in this directory. Write them afterwards, because one may be added. */
  public AttemptOrder withFilesIn(String directory) {
    if (secretFiles.contains(Identity.GOOGLE_TOKEN_VARIABLE)
        && !secretFiles.contains(GoogleCredentials.VARIABLE)) {
      String token = directory + "/" + secretPath(Identity.GOOGLE_TOKEN_VARIABLE);
      byte[] config = GoogleCredentials.of(task.get(TaskOption.IDENTITY), token);
      return withSecretFile(GoogleCredentials.VARIABLE, config)
          .withSecretFile(GoogleCredentials.GCLOUD_VARIABLE, config)
          .withFilesIn(directory);
    }
    Map<String, String> more = new TreeMap<>(params);
    if (!assets().isEmpty() || !more.containsKey(ASSETS)) {
      more.put(ASSETS, secretFiles.isEmpty() ? directory : directory + "/" + ASSETS_PART);
    }
    Map<String, String> env = new TreeMap<>(task.env());
    secretFiles.forEach(variable -> env.put(variable, directory + "/" + secretPath(variable)));
    return new AttemptOrder(
        key,
        job,
        task.withEnv(env),
        more,
        output,
        files,
        secretFiles,
        policy,
        lease,
        source,
        logTimes);
  }

  /** What the attempt's environment has of its order; the task's own variables win. */
  public Map<String, String> variables() {
    Map<String, String> env = new TreeMap<>();
    env.put("SIGNALBOX_RUN", key.run().toString());
    env.put("SIGNALBOX_JOB", job);
    env.put("SIGNALBOX_TASK", key.task());
    env.put("SIGNALBOX_ATTEMPT_NUMBER", Integer.toString(key.number()));
    Values.of(params)
        .texts()
        .forEach(
            (name, value) -> {
              // What other tasks have handed on has longer names, and gets here by the task's env.
              if (name.equals(ASSETS)) {
                env.put(name, value);
              } else if (ValueNames.isVariable(name)) {
                env.put(VariableReferences.ENVIRONMENT + ValueNames.nameOfVariable(name), value);
              } else if (!name.contains(".")) {
                env.put("SIGNALBOX_PARAM_" + name, value);
              }
            });
    env.putAll(task.env());
    env.remove(Container.LOGIN_VARIABLE);
    return env;
  }
}
