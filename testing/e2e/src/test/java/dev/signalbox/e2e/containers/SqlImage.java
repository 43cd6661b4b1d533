package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Path;

/** Builds the container image for SQL tasks with {@code ./dev image}, as users do. */
final class SqlImage {
  static final String NAME = "signalbox-sql:0.1.0";

  private SqlImage() {}

  static synchronized Path file() throws Exception {
    Shell.Result made = Shell.run("\"$0\" image", Launcher.root().resolve("dev").toString());
    assertThat(made.exitCode()).as(made.output()).isZero();
    return Launcher.root().resolve("target/signalbox-sql.tar");
  }
}
