package dev.signalbox.cli.command.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DoctorGrpc;
import dev.signalbox.api.v1.GetTimeRequest;
import dev.signalbox.api.v1.ServerTime;
import dev.signalbox.cli.FakeServer;
import dev.signalbox.cli.Sessions;
import dev.signalbox.core.auth.Credential;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorCommandTest {
  @TempDir Path temp;

  private Sessions.Ended doctor(String server) {
    return new Sessions(temp).run("doctor", "--timeout=1m", "--server", server);
  }

  @Test
  void aServerOfAnEarlierReleaseIsJudgedByItsClusterStatus() {
    ClusterInfo.Builder info = ClusterInfo.newBuilder();
    info.addMembersBuilder().setId("n1").setVotes(true);
    try (FakeServer server = new FakeServer()) {
      server.cluster(info.build());
      Sessions.Ended ended = doctor(server.address());
      assertThat(ended.code()).isEqualTo(1);
      assertThat(ended.out())
          .containsPattern("FAILED +cluster +quorum +no leader")
          .containsPattern("WARNING +client +version")
          .containsPattern("UNKNOWN +client +clock")
          .containsPattern("UNKNOWN +cluster +server .*earlier release");
    }
  }

  private static final class Fast extends DoctorGrpc.DoctorImplBase {
    @Override
    public void getTime(GetTimeRequest request, StreamObserver<ServerTime> response) {
      ServerTime.Builder time = ServerTime.newBuilder();
      time.getTimeBuilder().setSeconds(Instant.now().getEpochSecond() + 7_230);
      response.onNext(time.build());
      response.onCompleted();
    }
  }

  @Test
  void clientClockIsCheckedEvenIfOtherChecksAreUnavailable() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Fast())
            .build()
            .start();
    try {
      assertThat(doctor("127.0.0.1:" + server.getPort()).out())
          .containsPattern("FAILED +client +clock +2h behind .*\n +-> Synchronize the clocks");
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void tlsAgainstPlaintextIsExplainedAndExitsAsUnreachable() {
    String token = new Credential("a".repeat(32), "b".repeat(10), "c".repeat(40)).text();
    try (FakeServer server = new FakeServer()) {
      Sessions.Ended ended =
          new Sessions(temp)
              .with("SIGNALBOX_TOKEN", token)
              .run("doctor", "--timeout=1m", "--server", server.address());
      assertThat(ended.code()).isEqualTo(3);
      assertThat(ended.out()).contains("it does not use TLS").doesNotContain(token);
    }
  }

  @Test
  void conflictingOptionsAndAnInvalidTimeoutAreUsageErrors() {
    assertThat(new Sessions(temp).run("doctor", "--config=a", "--server=a:1").err())
        .startsWith("SB-CLI-403");
    assertThat(new Sessions(temp).run("doctor", "--timeout=0s").err()).startsWith("SB-CLI-402");
  }
}
