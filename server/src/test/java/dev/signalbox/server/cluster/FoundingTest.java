package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FoundingTest {
  private static Founding listening() throws Exception {
    return new Founding(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty());
  }

  private static StatusRuntimeException answerOf(Founding server) throws Exception {
    Map<String, StatusRuntimeException> seen = new TreeMap<>();
    var joined =
        new JoiningServer(
                List.of("127.0.0.1:" + server.port()), Optional.empty(), Thread::startVirtualThread)
            .join(
                "n2",
                "",
                answers -> {
                  seen.putAll(answers);
                  return true;
                });
    assertThat(joined).isEmpty();
    return seen.values().iterator().next();
  }

  @Test
  void lowestAddressFoundsTheClusterOnlyIfAllServersAreNew() throws Exception {
    try (Founding a = listening();
        Founding b = listening()) {
      Map<String, StatusRuntimeException> answers =
          new TreeMap<>(Map.of("a:1", answerOf(a), "b:1", answerOf(b)));
      assertThat(a.founds(answers)).isTrue();
      assertThat(b.founds(answers)).isFalse();

      answers.put("c:1", Status.UNAVAILABLE.asRuntimeException());
      assertThat(a.founds(answers)).as("the silent one may have a cluster's data").isFalse();
    }
  }
}
