package dev.signalbox.cli.command.sync;

import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.registry.GitSource;
import dev.signalbox.core.registry.GitSync;
import dev.signalbox.core.text.Quoting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs git for a {@link SyncTask}. Credentials reach git through its environment and files. */
final class GitRemote {
  static final String TOKEN = "SYNC_TOKEN";
  static final String USERNAME = "SYNC_USERNAME";
  static final String KEY_FILE = "SYNC_KEY_FILE";
  static final String KNOWN_HOSTS = "SYNC_KNOWN_HOSTS";

  private static final String CREDENTIAL_HELPER =
      "!f() { printf 'username=%s\\npassword=%s\\n' \"${SYNC_USERNAME:-x-access-token}\" \"$SYNC_TOKEN\"; }; f";

  private static final Map<String, String> WITHOUT_CONFIGURATION =
      Map.of(
          "GIT_CONFIG_NOSYSTEM",
          "1",
          "GIT_ATTR_NOSYSTEM",
          "1",
          "GIT_CONFIG_PARAMETERS",
          "",
          "GIT_CONFIG_COUNT",
          "1",
          "GIT_CONFIG_KEY_0",
          "core.attributesFile",
          "GIT_CONFIG_VALUE_0",
          "/dev/null");

  private final ProcessContext context;
  private final GitSync sync;
  private final Path scratch;
  private final Map<String, String> env;
  private final List<String> command =
      new ArrayList<>(List.of("git", "-c", "credential.helper=", "-c", "core.hooksPath=/dev/null"));

  /** A ref's full name, and the commit that it points to. */
  record Head(String ref, String commit) {}

  GitRemote(ProcessContext context, GitSync sync, Path scratch) throws IOException {
    this.context = context;
    this.sync = sync;
    this.scratch = scratch;
    env = new HashMap<>(context.environment());
    env.put("GIT_DIR", scratch.resolve("git").toString());
    env.put("GIT_ALLOW_PROTOCOL", sync.isLocal() ? "file" : "https:http:ssh:git");
    env.put("GIT_TERMINAL_PROMPT", "0");
    // Ignore ~/.gitconfig, because any task of the namespace can write to it.
    env.put("GIT_CONFIG_GLOBAL", "/dev/null");
    env.put("LC_ALL", "C");
    env.put("GIT_SSH_COMMAND", ssh());
    if (env.containsKey(TOKEN)) {
      // The helper is limited to this origin, so that a redirect's target does not get the token.
      sync.tokenOrigin()
          .ifPresent(
              origin ->
                  command.addAll(
                      List.of("-c", "credential." + origin + ".helper=" + CREDENTIAL_HELPER)));
    }
  }

  private String ssh() throws IOException {
    String ssh =
        "ssh -F /dev/null -o BatchMode=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=30";
    String key = env.get(KEY_FILE);
    if (key != null) {
      // ssh accepts a key file only if it is owner-only and ends with a newline, so fix both. The
      // key does not reach a disk, because the file is memory-backed.
      Path file = Path.of(key);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      Files.writeString(file, Files.readString(file).replace("\r", "").strip() + "\n");
      ssh += " -o IdentitiesOnly=yes -i \"$SYNC_KEY_FILE\"";
    }
    String hosts = env.get(KNOWN_HOSTS);
    if (hosts != null) {
      Files.writeString(scratch.resolve("known_hosts"), hosts + "\n");
      ssh += " -o UserKnownHostsFile=known_hosts";
    }
    return ssh;
  }

  /**
   * Resolves the sync's ref. Unlike in git, a branch takes precedence over a tag of the same name,
   * so that a tag cannot take the place of a protected branch.
   */
  Head head() throws IOException, InterruptedException {
    String ref = sync.ref();
    if (GitSync.isCommit(ref)) {
      return new Head(ref, ref);
    }
    Map<String, String> commits = new HashMap<>();
    git("ls-remote", "--", sync.url(), ref, ref + "^{}")
        .lines()
        .map(line -> line.split("\t", 2))
        .forEach(fields -> commits.put(fields[1], fields[0]));
    for (String name : List.of(ref, "refs/heads/" + ref, "refs/tags/" + ref)) {
      String commit = commits.get(name);
      if (commit != null) {
        return new Head(name, commits.getOrDefault(name + "^{}", commit));
      }
    }
    throw failed(
        "it has no branch or tag "
            + Quoting.quote(ref)
            + "; set --ref to one, or to a commit's full hash");
  }

  /** Checks out the ref and returns its commit, which after a push is newer than the head's. */
  String checkOut(Head head, Path into) throws IOException, InterruptedException {
    if (!GitSync.isCommit(head.commit())) {
      throw failed("SHA-256 repositories are not supported");
    }
    local("init", "--quiet", "--bare", "--template=", "--object-format=sha1");
    git("fetch", "--quiet", "--depth=1", "--no-tags", "--no-auto-gc", "--", sync.url(), head.ref());
    String commit = local("rev-parse", "--verify", "FETCH_HEAD^{commit}").strip();
    local("--work-tree=" + into, "read-tree", "--reset", "-u", commit);
    return commit;
  }

  /** One field of a fetched commit, such as {@code %an}, as a short line. */
  String describe(String commit, String format) throws IOException, InterruptedException {
    String text = local("log", "-1", "--format=" + format, commit);
    return Bounds.cut(text.replaceAll("\\p{Cntrl}", " ").strip(), GitSource.TEXT_CHARS_MAX);
  }

  /** Runs git without the machine's configuration, whose filters could change files. */
  private String local(String... arguments) throws IOException, InterruptedException {
    return git(WITHOUT_CONFIGURATION, arguments);
  }

  private String git(String... arguments) throws IOException, InterruptedException {
    return git(Map.of(), arguments);
  }

  private String git(Map<String, String> overrides, String[] arguments)
      throws IOException, InterruptedException {
    Path errors = scratch.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(command.stream(), Stream.of(arguments)).toList())
            .directory(scratch.toFile())
            .redirectError(errors.toFile());
    builder.environment().putAll(env);
    builder.environment().putAll(overrides);
    Process git;
    try {
      git = builder.start();
    } catch (IOException e) {
      throw failed("install git on every server: " + e.getMessage());
    }
    git.getOutputStream().close();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() == 0) {
      return output;
    }
    String text = new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).replace("\r", "");
    context.terminal().printErr(text);
    throw failed(
        text.contains("could not read Username")
            ? "it needs credentials, or does not exist; see --token-secret"
            : text.lines()
                .filter(line -> !line.matches("(?i)(warning|hint):.*"))
                .findFirst()
                .orElse("git failed"));
  }

  private CliException failed(String why) {
    return new CliException(
        ExitCode.FAILED, ErrorCode.SYNC_FETCH_FAILED, "cannot fetch " + sync.url() + ": " + why);
  }
}
