package dev.signalbox.worker.supervisor;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.supervisor.protocol.Message.Order;
import java.util.Map;

/** Explains why a process cannot be started, and what to do. */
final class SpawnProblems {
  static final String PATH_DEFAULT = "/usr/local/bin:/usr/bin:/bin";

  private static final int E2BIG = 7;

  private SpawnProblems() {}

  /** Validates a start request. Returns the error, or an empty string. */
  static String before(Order order) {
    for (String argument : order.argv()) {
      if (argument.indexOf('\0') >= 0) {
        return ErrorCode.EXEC_INVALID_ARGUMENT.message(
            "an argument contains a NUL character, which is not allowed");
      }
    }
    for (Map.Entry<String, String> variable : order.env().entrySet()) {
      if (variable.getKey().indexOf('=') >= 0
          || (variable.getKey() + variable.getValue()).indexOf('\0') >= 0) {
        return ErrorCode.EXEC_INVALID_ARGUMENT.message(
            "the environment variable '"
                + variable.getKey().replace('\0', '?')
                + "' has a NUL character, or a '=' in its name; remove that character");
      }
    }
    if (!order.workdir().startsWith("/") || order.workdir().indexOf('\0') >= 0) {
      return ErrorCode.EXEC_NO_WORKDIR.message(
          "the working directory '%s' is not an absolute path; it must begin with '/'"
              .formatted(order.workdir().replace('\0', '?')));
    }
    ResourceLimits limits = order.limits();
    if (!limits.umask().matches("[0-7]{0,4}")
        || Math.min(limits.memoryBytes(), limits.cpuSeconds()) < 0
        || Math.min(limits.openFiles(), limits.fileBytes()) < 0) {
      return ErrorCode.EXEC_INVALID_LIMIT.message(
          "the limits " + limits + " must be non-negative numbers");
    }
    return "";
  }

  /** Explains the errno of a failed spawn. */
  static String after(Libc libc, int error, Order order) {
    String workdir = order.workdir();
    String program = order.argv().getFirst();
    int directory = libc.open(workdir, Libc.O_RDONLY | Libc.O_DIRECTORY | Libc.O_CLOEXEC, 0);
    if (directory >= 0) {
      libc.close(directory);
    } else if (directory == -Libc.ENOENT || directory == -Libc.ENOTDIR) {
      return ErrorCode.EXEC_NO_WORKDIR.message(
          ("the working directory %s does not exist on this worker; create it, or set another"
                  + " workdir. A registered job without a workdir runs in the directory that its file was"
                  + " applied from: apply it again from a permanent location")
              .formatted(workdir));
    }
    return switch (error) {
      case Libc.ENOENT, Libc.ENOTDIR -> notFound(libc, program, order);
      case Libc.EACCES ->
          ErrorCode.EXEC_PERMISSION_DENIED.message(
              ("'%s' cannot be executed (permission denied); check that it is a file with mode"
                      + " +x, and that %s is accessible")
                  .formatted(program, workdir));
      case Libc.ENOEXEC ->
          ErrorCode.EXEC_INVALID_FORMAT.message(
              ("'%s' is not a valid executable for this machine; a script needs a first line like"
                      + " #!/bin/sh")
                  .formatted(program));
      case E2BIG ->
          ErrorCode.EXEC_ARGUMENTS_TOO_LONG.message(
              ("the arguments and variables of '%s' exceed the system's limit, usually 2 MiB in"
                      + " total and 128 KiB each; pass a long variable in a file with env-as-files: [NAME]")
                  .formatted(program));
      case Libc.EMFILE, Libc.EAGAIN, Libc.ENOMEM ->
          ErrorCode.EXEC_OUT_OF_RESOURCES.message(
              "the worker is out of processes, descriptors or memory (errno "
                  + error
                  + "); run fewer attempts at once or raise its limits");
      default ->
          ErrorCode.EXEC_START_FAILED.message(
              "'" + program + "' could not be started (errno " + error + ")");
    };
  }

  private static String notFound(Libc libc, String program, Order order) {
    if (program.indexOf('/') < 0) {
      return ErrorCode.EXEC_PROGRAM_NOT_FOUND.message(
          "there is no program '%s' in PATH=%s; install it on this worker or give its full path"
              .formatted(program, order.env().getOrDefault("PATH", PATH_DEFAULT)));
    }
    int file =
        libc.open(
            program.startsWith("/") ? program : order.workdir() + "/" + program,
            Libc.O_RDONLY | Libc.O_CLOEXEC,
            0);
    if (file >= 0) {
      libc.close(file);
      return ErrorCode.EXEC_PROGRAM_NOT_FOUND.message(
          "the interpreter named in the first line of '%s' is missing, or that line ends with CRLF"
              .formatted(program));
    }
    return ErrorCode.EXEC_PROGRAM_NOT_FOUND.message(
        "there is no program '" + program + "' on this worker");
  }
}
