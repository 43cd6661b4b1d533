package dev.signalbox.server.security.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.server.rpc.PeerConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LocalPeersTest {
  @Test
  void aConnectionOfThisUserIsAdmittedAndRemembered() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket _ = new Socket(port.getInetAddress(), port.getLocalPort());
        Socket accepted = port.accept()) {
      PeerConnection connection = of(accepted);

      assertThat(LocalPeers.admit(connection, false)).isFalse();
      assertThat(LocalPeers.admit(connection, true)).isTrue();
      assertThat(LocalPeers.admit(connection, false)).isTrue();
    }
  }

  /** Linux lists a closed socket as owned by root, which a server running as root must ignore. */
  @Test
  void closedClientSocketHasNoOwner() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Socket(port.getInetAddress(), port.getLocalPort()).close();
      try (Socket accepted = port.accept()) {
        assertThatThrownBy(() -> LocalPeers.admit(of(accepted), true))
            .hasMessageContaining("SB-AUTH-403");
      }
    }
  }

  @Test
  void ownerIsReadFromTheClientSocket() {
    var client = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0xC001);
    var server = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0x1B9E);
    String line =
        "   1: 0100007F:%s 0100007F:%s 01 00000000:00000000 00:00000000 00000000 %5d        0 %d 1";
    Stream<String> table =
        Stream.of(
            line.formatted("1B9E", "C001", 1000, 11),
            line.formatted("C001", "0050", 1000, 12),
            line.formatted("C001", "1B9E", 0, 0),
            line.formatted("C001", "1B9E", 1001, 13));

    assertThat(LocalPeers.owner(table, client, server)).contains("1001");
  }

  private static PeerConnection of(Socket accepted) {
    return new PeerConnection(
        (InetSocketAddress) accepted.getRemoteSocketAddress(),
        (InetSocketAddress) accepted.getLocalSocketAddress(),
        null);
  }
}
