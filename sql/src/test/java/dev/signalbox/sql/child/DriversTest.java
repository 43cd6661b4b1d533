package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.SqlChild.Setup;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests layouts of the JDBC driver directory, using jars built from parts of H2's. */
@Tag("slow")
class DriversTest {
  private static final String DEPENDENCY = "org/h2/engine/";

  @TempDir Path dir;

  private ZipOutputStream jar(String name) throws IOException {
    Files.createDirectories(Objects.requireNonNull(dir.resolve(name).getParent()));
    ZipOutputStream jar =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(dir.resolve(name))));
    jar.setLevel(0);
    return jar;
  }

  private void h2(String name, Predicate<String> entries) throws IOException {
    try (Stream<Path> jars =
            Files.list(Path.of(System.getProperty("signalbox.test.drivers"), "h2"));
        ZipFile h2 = new ZipFile(jars.findFirst().orElseThrow().toFile());
        ZipOutputStream out = jar(name)) {
      for (ZipEntry entry : Collections.list(h2.entries())) {
        if (entries.test(entry.getName())) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          h2.getInputStream(entry).transferTo(out);
        }
      }
    }
  }

  private String errors(String url) throws Exception {
    return Setup.in(dir)
        .datasource(url)
        .env(Map.of("SIGNALBOX_SQL_DRIVERS", dir.toString()))
        .run("select 1")
        .stderr();
  }

  @Test
  void brokenAndConflictingJarsDoNotAffectAnotherDriver() throws Exception {
    Files.writeString(dir.resolve("a.jar"), "truncated");
    try (ZipOutputStream out = jar("b.jar")) {
      out.putNextEntry(new ZipEntry("META-INF/services/java.sql.Driver"));
      out.write("org.h2.Absent # comment\n".getBytes(StandardCharsets.UTF_8));
      out.putNextEntry(new ZipEntry(DEPENDENCY + "Engine.class"));
    }
    h2("h2.jar", _ -> true);
    assertThat(errors("jdbc:h2:mem:")).isEmpty();
    assertThat(errors("jdbc:absent:x"))
        .startsWith("SB-DRIVER-400")
        .contains("a.jar", "b.jar: org.h2.Absent")
        .hasLineCount(1);
  }

  @Test
  void aDependencyMayBeAnywhereUnlessTheDriverIsIsolated() throws Exception {
    h2("h2/driver.jar", name -> !name.startsWith(DEPENDENCY));
    h2("library.jar", name -> name.startsWith(DEPENDENCY));
    assertThat(errors("jdbc:h2:mem:")).isEmpty();
    Files.createFile(dir.resolve("h2/isolated"));
    assertThat(errors("jdbc:h2:mem:")).startsWith("SB-DRIVER-400").contains(DEPENDENCY);
    Files.move(dir.resolve("h2/driver.jar"), dir.resolve("driver.jar"));
    assertThat(errors("jdbc:h2:mem:")).isEmpty();
  }
}
