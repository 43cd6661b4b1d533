package dev.signalbox.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Signalbox with default settings. Submissions go to all servers in turn. */
final class SignalboxScheduler implements Scheduler {
  private final List<BenchServer> servers = new ArrayList<>();
  private final List<HttpConnection.Post> submissions = new ArrayList<>();

  private SignalboxScheduler() {}

  static Scheduler start(int count, List<String> command) throws IOException {
    String body =
        """
        {"spec":{"name":"start","tasks":[{"name":"t","command":{"argv":["%s"]}}]}}"""
            .formatted(String.join("\",\"", command));
    SignalboxScheduler started = new SignalboxScheduler();
    for (int i = 0; i < count; i++) {
      BenchServer server =
          i == 0
              ? BenchServer.start(BenchServer.newDataDir())
              : BenchServer.start(
                  BenchServer.newDataDir(), "--join", started.servers.getFirst().address());
      started.servers.add(server);
      started.submissions.add(new HttpConnection.Post(server.httpAddress(), "/v1/runs", body));
    }
    return started;
  }

  @Override
  public HttpConnection.Post submission(int index) {
    return submissions.get(index % submissions.size());
  }

  @Override
  public List<ProcessHandle> processes() {
    return servers.stream().flatMap(server -> BenchServer.processesOf(server.dataDir())).toList();
  }

  @Override
  public void close() throws IOException {
    for (BenchServer server : servers) {
      BenchServer.processesOf(server.dataDir()).forEach(ProcessHandle::destroyForcibly);
    }
    for (BenchServer server : servers) {
      server.close();
    }
  }
}
