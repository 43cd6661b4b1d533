package dev.signalbox.bench;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.SocketFactory;

/**
 * A minimal HTTP/1.1 keep-alive client. It replaces the JDK's HttpClient, which uses so much CPU
 * before it is JIT-compiled that it would slow the servers being measured.
 */
final class HttpConnection implements Closeable {
  private static final int TIMEOUT_MS = 60_000;

  private final String address;
  private final String authorization;
  private final Socket socket;
  private final InputStream in;

  /** A server's {@code host:port}. An empty token means no authentication. */
  record Endpoint(String address, SocketFactory sockets, String token) {}

  HttpConnection(Endpoint endpoint) throws IOException {
    address = endpoint.address();
    authorization =
        endpoint.token().isEmpty() ? "" : "\r\nAuthorization: Bearer " + endpoint.token();
    URI uri = URI.create("http://" + address);
    socket = endpoint.sockets().createSocket(uri.getHost(), uri.getPort());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** A POST of JSON in ASCII. */
  record Post(Endpoint endpoint, String path, String body) {}

  String post(String path, String json) throws IOException {
    return call("POST", path, json);
  }

  String get(String path) throws IOException {
    return call("GET", path, "");
  }

  /** Returns the response's body, or throws if the status is not 2xx. */
  private String call(String method, String path, String json) throws IOException {
    String request =
        method
            + (" " + path + " HTTP/1.1\r\nHost: " + address + authorization)
            + ("\r\nContent-Type: application/json\r\nContent-Length: " + json.length())
            + ("\r\n\r\n" + json);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    String status = line();
    int length = -1;
    for (String header = line(); !header.isEmpty(); header = line()) {
      if (header.regionMatches(true, 0, "content-length:", 0, 15)) {
        length = Integer.parseInt(header.substring(15).strip());
      }
    }
    String body = length < 0 ? chunks() : text(length);
    if (!status.startsWith("HTTP/1.1 2")) {
      throw new IOException(method + " " + path + ": " + status + ": " + body);
    }
    return body;
  }

  private String chunks() throws IOException {
    StringBuilder body = new StringBuilder();
    int length;
    do {
      length = Integer.parseInt(line(), 16);
      body.append(text(length));
      line();
    } while (length > 0);
    return body.toString();
  }

  private String text(int length) throws IOException {
    return new String(in.readNBytes(length), StandardCharsets.UTF_8);
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException(address + " closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
