package dev.signalbox.server.platform.runtime;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.worker.posix.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NotifySocketTest {
  private static final MethodHandle SOCKET = Libc.ints("socket", JAVA_INT, JAVA_INT, JAVA_INT);
  private static final String MESSAGE = "READY=1\nSTATUS=é\n";

  @TempDir Path temp;

  /**
   * Binds a socket at {@code bound}, notifies the systemd-style address, and returns the message.
   */
  private static String received(String bound, String variable) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      Libc libc = new Libc(arena);
      int fd = (int) Libc.invoke(() -> (int) SOCKET.invokeExact(libc.state(), 1, 2, 0));
      try {
        MemorySegment address =
            arena.allocateFrom(JAVA_BYTE, ("xx" + bound).getBytes(StandardCharsets.UTF_8));
        address.set(JAVA_SHORT.withByteAlignment(1), 0, (short) 1);
        assertThat(libc.bind(fd, address)).isZero();
        assertThat(libc.nonBlocking(fd)).isZero();
        NotifySocket.send(variable, MESSAGE);
        MemorySegment buffer = arena.allocate(100);
        assertThat(libc.read(fd, buffer, 99)).isPositive();
        return buffer.getString(0);
      } finally {
        libc.close(fd);
      }
    }
  }

  @Test
  void aMessageReachesAPath() throws IOException {
    String path = temp.resolve("n").toString();
    assertThat(received(path, path)).isEqualTo(MESSAGE);
  }

  @Test
  void aMessageReachesAnAbstractName() throws IOException {
    String name = "signalbox-test-" + UUID.randomUUID();
    assertThat(received("\0" + name, "@" + name)).isEqualTo(MESSAGE);
  }

  @Test
  void aMissingSocketIsAnError() {
    assertThatThrownBy(() -> NotifySocket.send(temp.resolve("none").toString(), MESSAGE))
        .isInstanceOf(IOException.class);
  }
}
