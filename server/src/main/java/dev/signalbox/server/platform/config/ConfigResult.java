package dev.signalbox.server.platform.config;

import java.util.List;

public sealed interface ConfigResult {
  /** Available even if other settings are invalid, so that their errors use it. */
  LogFormat logFormat();

  /** A valid configuration. A {@code --local} server exits when idle. */
  record Loaded(ServerConfig config, boolean local) implements ConfigResult {
    @Override
    public LogFormat logFormat() {
      return config.logFormat();
    }
  }

  /** An invalid configuration, with all of its problems. The server must not start. */
  record Rejected(List<ConfigProblem> problems, LogFormat logFormat) implements ConfigResult {
    public Rejected {
      problems = List.copyOf(problems);
    }
  }
}
