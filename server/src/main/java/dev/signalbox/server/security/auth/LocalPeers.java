package dev.signalbox.server.security.auth;

import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.PeerConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Admits only connections from processes of this server's own OS user. Linux lists the owner of
 * every TCP socket, so clients need no token for that.
 */
final class LocalPeers {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"));

  /** How often to read /proc/net/tcp, which can omit a line if it changes during the read. */
  private static final int READS_MAX = 3;

  private static final int UID_COLUMN = 7;
  private static final int INODE_COLUMN = 9;

  private record Checked(boolean own) {}

  private LocalPeers() {}

  /** Throws for another user's connection. Returns false if the check would have to block. */
  static boolean admit(PeerConnection connection, boolean mayBlock) {
    Optional<Checked> known = connection.known(Checked.class);
    if (known.isEmpty() && !mayBlock) {
      return false;
    }
    if (!known.orElseGet(() -> connection.remember(new Checked(isOwn(connection)))).own()) {
      throw AuthErrors.forbidden(
          "this local server accepts only processes of the user who started it; start your own, or ask for a shared server");
    }
    return true;
  }

  private static boolean isOwn(PeerConnection connection) {
    try {
      String self =
          Integer.toUnsignedString((Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
      for (int read = 0; read < READS_MAX; read++) {
        for (Path table : TABLES) {
          try (Stream<String> lines = Files.exists(table) ? Files.lines(table) : Stream.empty()) {
            Optional<String> owner = owner(lines, connection.remote(), connection.local());
            if (owner.isPresent()) {
              return owner.get().equals(self);
            }
          }
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The user id of the socket at {@code client} that is connected to {@code server}. */
  static Optional<String> owner(
      Stream<String> table, InetSocketAddress client, InetSocketAddress server) {
    String port = ":" + HexFormat.of().withUpperCase().toHexDigits((short) client.getPort()) + " ";
    return table
        .filter(line -> line.contains(port))
        .map(line -> line.strip().split(" +", -1))
        // Skips closed sockets (inode 0), because Linux reports root as their owner.
        .filter(columns -> !columns[INODE_COLUMN].equals("0"))
        .filter(columns -> address(columns[1]).equals(client) && address(columns[2]).equals(server))
        .map(columns -> columns[UID_COLUMN])
        .findFirst();
  }

  /** /proc/net/tcp prints an address as hexadecimal 32-bit words in the machine's byte order. */
  private static InetSocketAddress address(String column) {
    int colon = column.indexOf(':');
    ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < colon; at += 8) {
      bytes.putInt(HexFormat.fromHexDigits(column, at, at + 8));
    }
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(bytes.array()),
          HexFormat.fromHexDigits(column, colon + 1, column.length()));
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }
}
