package dev.signalbox.worker.engine.container;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Container;
import dev.signalbox.files.FileProblem;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.user.OsUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Enforces the container rules of a namespace's policy that need the local users and files. */
public final class ContainerPolicy {
  private static final int WRITABLE_BY_OTHERS = 0022;

  private ContainerPolicy() {}

  /** Gives the container the policy's user, and checks its mounts. May block. */
  public static AttemptOrder apply(AttemptOrder order) throws IOException {
    NamespacePolicy policy = order.policy();
    Container asked = order.task().container();
    String user = asked.user();
    long uid = -1;
    if (!policy.runsAsServer()) {
      OsUser own = OsUser.resolve(policy.user());
      uid = own.uid();
      user = user.isEmpty() ? own.uid() + ":" + own.gid() : user;
    }
    if (!policy.mounts().contains(NamespacePolicy.ANY)) {
      for (String mount : asked.mounts()) {
        String root = PolicyCheck.mountRoot(policy, mount, false).orElseThrow();
        checkPath(Path.of(root), Path.of(mount.substring(0, mount.indexOf(':'))), uid);
      }
    }
    return order.withTask(order.task().withContainer(asked.withUser(user)));
  }

  /**
   * Rejects symlinks and user-writable directories below the allowed root. The daemon follows
   * symlinks as root after this check, so the user must not be able to create one.
   */
  private static void checkPath(Path root, Path source, long uid) throws IOException {
    Path parent = root;
    for (int depth = root.getNameCount(); depth < source.getNameCount(); depth++) {
      Path next = parent.resolve(source.getName(depth));
      if (!Files.exists(next, LinkOption.NOFOLLOW_LINKS) || Files.isSymbolicLink(next)) {
        throw rejected(source, next + " is missing or is a symbolic link", root);
      }
      if ((int) Files.getAttribute(parent, "unix:uid") == uid
          || ((int) Files.getAttribute(parent, "unix:mode") & WRITABLE_BY_OTHERS) != 0) {
        throw rejected(source, "a task could replace " + next + " with a symbolic link", root);
      }
      parent = next;
    }
  }

  private static FileProblem rejected(Path source, String why, Path root) {
    return new FileProblem(
        ErrorCode.POLICY_DENIED,
        "cannot mount %s, because %s. Mount %s itself".formatted(source, why, root));
  }
}
