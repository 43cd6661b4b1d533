package dev.signalbox.sql.database;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Properties;
import javax.net.ssl.SSLSocket;
import org.postgresql.core.SocketFactoryFactory;
import org.postgresql.ssl.LibPQFactory;
import org.postgresql.ssl.WrappedFactory;
import org.postgresql.util.PSQLException;

/**
 * The driver's {@code socketFactory} and {@code sslfactory}. It implements the two methods that the
 * driver calls, and their sockets write through a {@link PostgresStartupFilter}.
 */
public final class PostgresSockets extends WrappedFactory {
  private static final String URL_SSL_FACTORY = "signalbox.sslfactory";

  private final Properties settings;

  /** The driver calls this by reflection. */
  public PostgresSockets(Properties settings) {
    this.settings = new Properties(settings);
    this.settings.setProperty("sslfactory", settings.getProperty(URL_SSL_FACTORY));
  }

  static void install(Properties settings) {
    settings.put(URL_SSL_FACTORY, settings.getProperty("sslfactory", LibPQFactory.class.getName()));
    settings.put("sslfactory", PostgresSockets.class.getName());
    settings.putIfAbsent("socketFactory", PostgresSockets.class.getName());
  }

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return new PostgresStartupFilter(super.getOutputStream());
      }
    };
  }

  /** Loads certificates lazily, because a connection without TLS does not need them. */
  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    try {
      factory = SocketFactoryFactory.getSslSocketFactory(settings);
    } catch (PSQLException e) {
      throw new IOException(e.getMessage(), e);
    }
    return new PostgresTlsSocket(
        (SSLSocket) super.createSocket(plain, host, port, autoClose), factory);
  }
}
