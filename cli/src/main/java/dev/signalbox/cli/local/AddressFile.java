package dev.signalbox.cli.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The file in which a ready server publishes its addresses. The first line is the gRPC address. */
public final class AddressFile {
  private static final int BYTES_MAX = 1_024;
  private static final int CONNECT_MS = 500;

  private AddressFile() {}

  /** Returns the server's address if it accepts connections. A dead server's file is ignored. */
  public static Optional<InetSocketAddress> alive(Path dataDir) {
    return read(dataDir)
        .map(AddressFile::reachable)
        .filter(address -> takesConnections(address) && mayBeHeld(dataDir));
  }

  /** Whether other machines can reach the server. */
  public static boolean listensOnNetwork(Path dataDir) {
    return read(dataDir).filter(address -> !address.getAddress().isLoopbackAddress()).isPresent();
  }

  private static InetSocketAddress reachable(InetSocketAddress address) {
    return address.getAddress().isAnyLocalAddress()
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort())
        : address;
  }

  /**
   * Whether a server may hold the data directory's lock. If none does, the address file is stale
   * even if its address accepts connections, as with a tunnel or a copied directory.
   */
  static boolean mayBeHeld(Path dataDir) {
    try (FileChannel file = FileChannel.open(dataDir.resolve("server.lock"))) {
      return file.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (IOException | OverlappingFileLockException e) {
      return true;
    }
  }

  private static boolean takesConnections(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<InetSocketAddress> read(Path dataDir) {
    Path file = dataDir.resolve("server.address");
    String text;
    try (var in = Files.newInputStream(file)) {
      text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return Optional.empty();
    }
    // A line without a newline is still being written.
    int end = text.indexOf('\n');
    return end < 0 ? Optional.empty() : parse(text.substring(0, end).strip());
  }

  private static Optional<InetSocketAddress> parse(String line) {
    int colon = line.lastIndexOf(':');
    if (colon < 1) {
      return Optional.empty();
    }
    try {
      String host = line.substring(0, colon).replace("[", "").replace("]", "");
      int port = Integer.parseInt(line.substring(colon + 1));
      return Optional.of(new InetSocketAddress(InetAddress.getByName(host), port));
    } catch (IllegalArgumentException | java.net.UnknownHostException e) {
      return Optional.empty();
    }
  }
}
