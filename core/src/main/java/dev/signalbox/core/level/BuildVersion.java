package dev.signalbox.core.level;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** The project version that the build wrote into this program. */
public final class BuildVersion {
  public static final String TEXT = read();

  private BuildVersion() {}

  private static String read() {
    try (InputStream in =
        BuildVersion.class.getResourceAsStream("/dev/signalbox/core/version.properties")) {
      Properties properties = new Properties();
      properties.load(Objects.requireNonNull(in, "the build wrote no version.properties"));
      return Objects.requireNonNull(properties.getProperty("version"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
