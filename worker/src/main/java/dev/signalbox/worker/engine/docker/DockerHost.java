package dev.signalbox.worker.engine.docker;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a Docker daemon, with its URL as {@code text}. */
public record DockerHost(String text, SocketAddress address) {
  private static final Pattern TCP =
      Pattern.compile("tcp://([^/:]+|\\[[0-9a-fA-F:]+]):([0-9]{1,5})/?");
  private static final Path USUAL = Path.of("/var/run/docker.sock");

  /** Reads {@code unix:///PATH} or {@code tcp://HOST:PORT}, or throws IllegalArgumentException. */
  public static DockerHost parse(String text) {
    if (text.startsWith("unix:///")) {
      return new DockerHost(text, UnixDomainSocketAddress.of(text.substring("unix://".length())));
    }
    if (text.matches("(ssh|npipe|fd|https)://.*")) {
      throw new IllegalArgumentException(
          "uses %s://, which is not supported: forward the daemon to a local socket, or run a worker on its machine"
              .formatted(text.substring(0, text.indexOf(':'))));
    }
    Matcher tcp = TCP.matcher(text);
    if (!tcp.matches() || Integer.parseInt(tcp.group(2)) > 65_535) {
      throw new IllegalArgumentException("is neither unix:///PATH nor tcp://HOST:PORT");
    }
    return new DockerHost(
        text, new InetSocketAddress(tcp.group(1), Integer.parseInt(tcp.group(2))));
  }

  /** The default socket, if writable. Does not connect, which could start the daemon. */
  public static Optional<DockerHost> usual() {
    return Files.isWritable(USUAL) ? Optional.of(parse("unix://" + USUAL)) : Optional.empty();
  }

  /** A socket's path, or HOST:PORT. */
  String plain() {
    return address instanceof InetSocketAddress tcp
        ? tcp.getHostString() + ":" + tcp.getPort()
        : address.toString();
  }

  public boolean isLocal() {
    return !(address instanceof InetSocketAddress tcp)
        || (tcp.getAddress() != null && tcp.getAddress().isLoopbackAddress());
  }

  @Override
  public String toString() {
    return text;
  }
}
