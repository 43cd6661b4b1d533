package dev.signalbox.worker.session;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds advice to the error of an attempt that has probably failed because of a default. */
record FailureAdvice(boolean hasOwnDirectory, boolean stopsOnError) {
  static final FailureAdvice NONE = new FailureAdvice(false, false);

  /** The exit code of a command that SIGPIPE has ended. */
  private static final int BROKEN_PIPE = 141;

  private static final Pattern MISSING =
      Pattern.compile(
          "(?i)no such file|no program '[^']*' on|no files found|(cannot|can't|could not) open|\\./\\S+: not found|file .*does not exist");
  private static final Pattern REMOTE = Pattern.compile("the file \"[\\w./-]+:");
  private static final Pattern UNTRUSTED =
      Pattern.compile("(?i)invalid peer certificate|certificate.verify.failed|UnknownIssuer");
  private static final Pattern PATH =
      Pattern.compile(
          "(?<![\\w./*:-])(?:\\./|/\\S*\\bwork/)?([\\w*][\\w/*.-]*\\.[A-Za-z]\\w*|(?<=/)[\\w-]+)(?![\\w/])");

  static FailureAdvice of(TaskSpec task) {
    return new FailureAdvice(
        task.action() instanceof Action.Program && task.workdir().isEmpty(),
        task.get(TaskOption.STOP_ON_ERROR));
  }

  Outcome addTo(Outcome outcome) {
    if (outcome.state() != AttemptState.FAILED
        || ErrorCode.FILE_NOT_FOUND.isCodeOf(outcome.message())) {
      return outcome;
    }
    if (stopsOnError && outcome.exitCode() == BROKEN_PIPE) {
      return outcome.withNote(
          "a command such as head closed its pipe early; allow that with { COMMAND || [ $? = 141 ]; } | head");
    }
    if (ErrorCode.PYTHON_INSTALL_FAILED.isCodeOf(outcome.message())
        && UNTRUSTED.matcher(outcome.message()).find()) {
      return outcome.withNote(
          "to trust a private CA, set SSL_CERT_FILE for uv or PIP_CERT for pip in the task's env; a worker passes on its own variable only if worker.env-pass names it");
    }
    Matcher path = PATH.matcher(outcome.message());
    if (!hasOwnDirectory
        || !MISSING.matcher(outcome.message()).find()
        || outcome.message().contains("assets")
        || REMOTE.matcher(outcome.message()).find()
        || !path.find()) {
      return outcome;
    }
    return outcome.withNote(
        "the task has its own directory; send a file that is beside the job with assets: [%s], or list it in the artifacts of the task that writes it"
            .formatted(path.group(1).contains("*") ? "PATH" : path.group(1)));
  }
}
