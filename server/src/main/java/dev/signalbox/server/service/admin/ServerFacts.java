package dev.signalbox.server.service.admin;

import java.util.List;

/**
 * The information that a server reports about itself.
 *
 * @param startMs in epoch milliseconds
 * @param dataDir an absolute path
 * @param httpAddress host:port of the HTTP API; empty if there is none
 */
public record ServerFacts(
    String version,
    String node,
    String cluster,
    long startMs,
    long liveRuns,
    long finishedRuns,
    long appliedIndex,
    boolean leader,
    String dataDir,
    String httpAddress,
    Web web) {
  /**
   * How browsers reach the server. See the fields of ServerInfo.
   *
   * @param uiUrl with a final slash; empty without an HTTP port
   */
  public record Web(String uiUrl, String publicUrl, List<String> hostNames, boolean exitsWhenIdle) {
    public static final Web NONE = new Web("", "", List.of(), false);

    public Web {
      hostNames = List.copyOf(hostNames);
    }
  }
}
