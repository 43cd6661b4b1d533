package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.RaftMessage;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

final class MemberChannelsTest {
  private static final class Echo extends MembersGrpc.MembersImplBase {
    @Override
    public void raft(RaftMessage request, StreamObserver<RaftMessage> observer) {
      observer.onNext(request);
      observer.onCompleted();
    }
  }

  /** gRPC logs a stack trace here for every oversized message, so the test silences this logger. */
  private final Logger streamLog =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerStream");

  @Test
  void rejectedMessagesDoNotAccumulateInDirectMemory() throws Exception {
    streamLog.setLevel(Level.SEVERE);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxInboundMessageSize(MemberChannels.MESSAGE_BYTES_MAX)
            .addService(new Echo())
            .build()
            .start();
    String address = "127.0.0.1:" + server.getPort();
    byte[] oversized = new byte[8 << 20];
    try (MemberChannels channels = new MemberChannels(new byte[32], Thread::startVirtualThread)) {
      long before = directBytes();
      for (int i = 0; i < 40; i++) {
        assertThatThrownBy(() -> channels.call(address, oversized)).isInstanceOf(IOException.class);
        assertThat(channels.call(address, new byte[] {7})).containsExactly(7);
      }
      assertThat(directBytes() - before).isLessThan(12L * oversized.length);
    } finally {
      server.shutdownNow().awaitTermination();
    }
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
