package dev.signalbox.worker.engine;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.warning.LogWarning;
import dev.signalbox.core.warning.WarningCode;

/**
 * Makes a shell script stop at its first failed command, on every engine. The added commands share
 * a line with the script, so that the shell's errors have the right line numbers.
 */
public final class StrictShell {
  private static final String HAS_PIPEFAIL = "(set -o pipefail) 2>/dev/null";

  /** Older versions of dash lack pipefail. These options give bash their echo and their -e. */
  private static final String BASH = "bash -O xpg_echo -O inherit_errexit";

  private static final String HAS_BASH = BASH + " -c : 2>/dev/null";
  private static final String NO_PIPEFAIL =
      "this shell has no pipefail, so only the last command of a pipe can fail the script";
  private static final String WARNING =
      "echo '%s' >&2; echo '%s' >>\"${SIGNALBOX_VALUES:-/dev/null}\" || :"
          .formatted(
              LogWarning.shown(WarningCode.SHELL_NO_PIPEFAIL.prefix() + NO_PIPEFAIL),
              WarningCode.SHELL_NO_PIPEFAIL.of(NO_PIPEFAIL).outputLine());

  private StrictShell() {}

  /** Returns other tasks, and scripts that continue after a failure, unchanged. */
  public static TaskSpec apply(TaskSpec task) {
    return task.get(TaskOption.STOP_ON_ERROR) && task.action() instanceof Action.Script(String text)
        ? task.withAction(new Action.Script(script(text, Engines.isInContainer(task))))
        : task;
  }

  /**
   * A container gets a short script without a {@code #!} line as an argument, and not as a file.
   */
  static String script(String text, boolean inContainer) {
    String otherwise = text.replace("||", "").contains("|") ? WARNING : ":";
    boolean hasShebang = text.startsWith("#!");
    if (inContainer && !hasShebang && Bounds.bytes(text) <= Bounds.VALUE_BYTES_MAX) {
      return "set -- '%s'; if %s; then exec /bin/sh -eo pipefail -c \"$1\"; elif %s; then exec %s -eo pipefail -c \"$1\"; fi; %s; exec /bin/sh -ec \"$1\""
          .formatted(text.replace("'", "'\\''"), HAS_PIPEFAIL, HAS_BASH, BASH, otherwise);
    }
    int start = hasShebang ? text.indexOf('\n') + 1 : 0;
    // $- passes on the options of the #! line.
    return text.substring(0, start)
        + "set -e; shopt -s inherit_errexit 2>/dev/null || :; if %s; then set -o pipefail; elif %s; then exec %s \"-$-\" \"$0\"; else %s; fi; "
            .formatted(HAS_PIPEFAIL, HAS_BASH, BASH, otherwise)
        + text.substring(start);
  }
}
