package dev.signalbox.server.platform.runtime;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/** Sends datagrams to a Unix socket, which the JDK cannot do. See sd_notify(3). */
final class NotifySocket {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;

  private static final MethodHandle SOCKET =
      function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle SEND_TO =
      function("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);

  private NotifySocket() {}

  /** The socket is an absolute path, or {@code @} and a name in the abstract namespace. */
  static void send(String socket, String message) throws IOException {
    byte[] name = socket.getBytes(StandardCharsets.UTF_8);
    if (socket.startsWith("@")) {
      name[0] = 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(2L + name.length, 2);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
      if (!send(address, arena.allocateFrom(JAVA_BYTE, message.getBytes(StandardCharsets.UTF_8)))) {
        throw new IOException("cannot send to NOTIFY_SOCKET " + socket);
      }
    }
  }

  private static boolean send(MemorySegment address, MemorySegment data) {
    try {
      int fd = (int) SOCKET.invokeExact(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (fd < 0) {
        return false;
      }
      long sent =
          (long)
              SEND_TO.invokeExact(fd, data, data.byteSize(), 0, address, (int) address.byteSize());
      int _ = (int) CLOSE.invokeExact(fd);
      return sent == data.byteSize();
    } catch (Throwable e) {
      // invokeExact declares Throwable, but throws only if a signature is wrong.
      throw new IllegalStateException(e);
    }
  }

  // Restricted methods are allowed, because the start script enables native access.
  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }
}
