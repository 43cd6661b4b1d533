package dev.signalbox.worker.engine.docker;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One HTTP/1.1 request and response on a dedicated connection. The JDK's client does not support
 * Unix sockets. Interrupting a blocked call closes the connection.
 */
final class HttpExchange implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final int LINE_BYTES_MAX = 64 * 1024;

  /** A request with one extra header line. A body too large for memory is in {@code file}. */
  record Request(String method, String target, String header, byte[] body, Optional<Path> file) {
    Request(String method, String target, String header, byte[] body) {
      this(method, target, header, body, Optional.empty());
    }

    Request to(String other) {
      return new Request(method, other, header, body, file);
    }
  }

  private final SocketChannel channel;
  private final InputStream in;
  private final Map<String, String> headers = new TreeMap<>();
  private final int status;
  private final InputStream body;

  HttpExchange(SocketAddress to, Request request) throws IOException {
    channel = SocketChannel.open(to);
    try {
      if (to instanceof InetSocketAddress) {
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      }
      send(request);
      in = new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES);
      status = readStatus();
      for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
        int colon = line.indexOf(':');
        if (colon > 0) {
          String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
          headers.put(name, line.substring(colon + 1).strip());
        }
      }
      body = body(request);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  int status() {
    return status;
  }

  /** Returns a response header by its lower-case name; empty if absent. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /** Returns the response body. Reading a truncated body throws. */
  InputStream body() {
    return body;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  private void send(Request request) throws IOException {
    OutputStream out = Channels.newOutputStream(channel);
    out.write(bytes(request));
    if (request.file().isPresent()) {
      Files.copy(request.file().get(), out);
    }
  }

  /** Serializes the request, excluding a body that is in a file. */
  static byte[] bytes(Request request) {
    String head =
        request.method()
            + " "
            + request.target()
            + " HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n"
            + request.header()
            + "\r\nContent-Length: "
            + request
                .file()
                .map(file -> file.toFile().length())
                .orElse((long) request.body().length)
            + "\r\n\r\n";
    byte[] first = head.getBytes(StandardCharsets.US_ASCII);
    byte[] all = Arrays.copyOf(first, first.length + request.body().length);
    System.arraycopy(request.body(), 0, all, first.length, request.body().length);
    return all;
  }

  private int readStatus() throws IOException {
    String line = readLine(in);
    if (!line.matches("HTTP/1\\.[01] [1-5][0-9]{2}.*")) {
      throw new IOException("invalid HTTP response: " + line);
    }
    return Integer.parseInt(line.substring(9, 12));
  }

  private InputStream body(Request request) {
    if (header("transfer-encoding").equalsIgnoreCase("chunked")) {
      return new Body(-1);
    }
    boolean none = request.method().equals("HEAD") || status == 204 || status == 304;
    String length = header("content-length");
    return none
        ? InputStream.nullInputStream()
        : length.isEmpty() ? in : new Body(Long.parseLong(length));
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException("the connection was closed");
      }
      if (line.length() == LINE_BYTES_MAX) {
        throw new IOException("a line of the HTTP response is too long");
      }
      line.append((char) c);
    }
    return line.toString().stripTrailing();
  }

  /** A fixed-length or chunked response body. */
  private final class Body extends InputStream {
    private final boolean chunked;
    private long left;
    private boolean ended;

    /** A length of -1 selects chunked encoding. */
    Body(long length) {
      chunked = length < 0;
      left = Math.max(0, length);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int count) throws IOException {
      if (left == 0 && chunked && !ended) {
        nextChunk();
      }
      if (left == 0) {
        return -1;
      }
      int done = in.read(bytes, from, (int) Math.min(left, count));
      if (done < 0) {
        throw new EOFException("the HTTP response is truncated");
      }
      left -= done;
      if (left == 0 && chunked) {
        // Consume the chunk's trailing CRLF, or available() would count it as data.
        readLine(in);
      }
      return done;
    }

    private void nextChunk() throws IOException {
      String size = readLine(in).split(";", 2)[0].strip();
      try {
        left = Long.parseLong(size, 16);
      } catch (NumberFormatException e) {
        throw new IOException("invalid HTTP chunk size: " + size, e);
      }
      ended = left == 0;
    }

    @Override
    public int available() throws IOException {
      return in.available();
    }
  }
}
