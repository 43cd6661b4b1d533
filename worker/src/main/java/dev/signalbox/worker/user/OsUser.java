package dev.signalbox.worker.user;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.files.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An unprivileged user of this machine.
 *
 * @param groups the ids of its groups, with commas between them
 * @param home empty for a UID without an account
 */
public record OsUser(String name, long uid, long gid, String groups, String home) {
  /** CAP_KILL, CAP_SETGID and CAP_SETUID. */
  private static final long CAPABILITIES = 1 << 5 | 1 << 6 | 1 << 7;

  private static final int NOT_FOUND = 2;
  private static final int PASSWD_FIELDS = 7;

  /** Looks up a name, UID or UID:GID. Rejects an unknown name, root and this process's user. */
  public static OsUser resolve(String given) throws IOException {
    OsUser user = lookUp(given);
    if (user.uid == 0
        || user.uid == Long.parseLong(Privileges.of(ProcessHandle.current()).field("Uid"))) {
      throw problem(
          given,
          "it is root or the worker's own user. Name another one in the policy, or use --user server");
    }
    return user;
  }

  private static OsUser lookUp(String given) throws IOException {
    String[] ids = given.split(":", -1);
    Subprocess.Result entry = tool("getent", "passwd", ids[0]);
    if (entry.code() == NOT_FOUND && ids[0].matches("[0-9]+")) {
      String gid = ids[ids.length - 1];
      return new OsUser(ids[0], Long.parseLong(ids[0]), Long.parseLong(gid), gid, "");
    }
    String[] fields = entry.text().split(":", -1);
    if (entry.code() != 0 || fields.length != PASSWD_FIELDS) {
      throw problem(given, "this worker has no such account. Create it, or use a numeric UID");
    }
    boolean withGid = ids.length > 1;
    String groups = withGid ? ids[1] : tool("id", "-G", "--", fields[0]).text().replace(' ', ',');
    if (!groups.matches("[0-9,]+")) {
      throw problem(given, "its groups cannot be listed");
    }
    long gid = Long.parseLong(withGid ? ids[1] : fields[3]);
    return new OsUser(fields[0], Long.parseLong(fields[2]), gid, groups, fields[5]);
  }

  private static Subprocess.Result tool(String... argv) throws IOException {
    return new Subprocess(List.of(argv), Subprocess.SHORT).run();
  }

  /** Fails unless this process can start and kill processes of the user. */
  public OsUser requireSwitch() throws IOException {
    if (!canSwitch(ProcessHandle.current())) {
      throw problem(
          name,
          "the server or worker must be root, or have the ambient capabilities CAP_SETUID, CAP_SETGID and CAP_KILL");
    }
    return this;
  }

  /** Fails unless an already running supervisor can start and kill processes of this user. */
  public void requireSwitch(ProcessHandle supervisor) throws IOException {
    if (!canSwitch(supervisor)) {
      throw problem(
          name,
          "the task supervisor started without the capabilities for that, and is replaced only when it has no tasks. Wait for them, or drain this machine");
    }
  }

  public static boolean canSwitch(ProcessHandle process) throws IOException {
    Privileges privileges = Privileges.of(process);
    // Only ambient capabilities reach the children of a process that is not root.
    String set = privileges.field(privileges.field("Uid").equals("0") ? "CapEff" : "CapAmb");
    return (Long.parseUnsignedLong(set, 16) & CAPABILITIES) == CAPABILITIES;
  }

  private static FileProblem problem(String user, String why) {
    return new FileProblem(
        ErrorCode.POLICY_OS_USER_FAILED, "cannot run as the OS user " + user + ": " + why);
  }

  /** The command that runs a shell script as this user, without any way to gain privileges. */
  List<String> command(String script, List<String> arguments) throws FileProblem {
    List<String> argv = new ArrayList<>();
    argv.addAll(List.of(program("setpriv"), "--reuid=" + uid, "--regid=" + gid));
    argv.addAll(List.of("--groups=" + groups, "--inh-caps=-all", "--ambient-caps=-all"));
    argv.addAll(List.of("--no-new-privs", "--", "/bin/sh", "-c", script, "sh"));
    argv.addAll(arguments);
    return argv;
  }

  /** A fixed script to run as this user. Data goes into the arguments. */
  public Subprocess shell(Duration timeout, String script, String... arguments) throws FileProblem {
    // A separate session denies the script access to the worker's terminal.
    List<String> argv = new ArrayList<>(List.of(program("setsid")));
    argv.addAll(command(script, List.of(arguments)));
    return new Subprocess(argv, timeout);
  }

  private String program(String program) throws FileProblem {
    return Stream.of(Subprocess.PATH.split(":", -1))
        .map(directory -> directory + "/" + program)
        .filter(path -> Files.isExecutable(Path.of(path)))
        .findFirst()
        .orElseThrow(() -> problem(name, program + " is missing; install util-linux"));
  }
}
