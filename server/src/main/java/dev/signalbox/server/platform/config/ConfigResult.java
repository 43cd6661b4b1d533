package dev.signalbox.server.platform.config;

import java.util.List;

/** What came of reading the configuration. */
public sealed interface ConfigResult {
  /** Also known if other settings are invalid, whose errors appear in this format. */
  LogFormat logFormat();

  /**
   * It is good.
   *
   * @param local whether the server was started with {@code --local}: it ends when it is idle
   */
  record Loaded(ServerConfig config, boolean local) implements ConfigResult {
    @Override
    public LogFormat logFormat() {
      return config.logFormat();
    }
  }

  /** The server must not start; all problems at once. */
  record Refused(List<ConfigProblem> problems, LogFormat logFormat) implements ConfigResult {
    public Refused {
      problems = List.copyOf(problems);
    }
  }
}
