package dev.signalbox.testrunner;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** A Maven module whose tests the build has compiled. */
record TestModule(Path root, Path directory) {
  static final String END_TO_END = "e2e";
  static final String SMOKE = "smoke";

  /** The build for the default suite leaves these out; see build/test.dev.sh. */
  static final List<String> OUTSIDE_DEFAULT = List.of(END_TO_END, "bench");

  static List<TestModule> below(Path root) throws IOException {
    try (Stream<Path> directories = Files.walk(root, 2)) {
      return directories
          .filter(directory -> Files.isDirectory(directory.resolve("src/test/java")))
          .map(directory -> new TestModule(root, directory))
          .sorted(Comparator.comparing(TestModule::name))
          .toList();
    }
  }

  String name() {
    return String.valueOf(directory.getFileName());
  }

  String classPath() throws IOException {
    return "%1$s/target/test-classes:%1$s/target/classes:%2$s"
        .formatted(
            directory, Files.readString(directory.resolve("target/test-class-path")).strip());
  }

  /** Selects classes by source file, so that one that cannot be loaded is an error. */
  List<TestCase> discover() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath().split(":", -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    Path sources = directory.resolve("src/test/java");
    try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new));
        Stream<Path> files = Files.walk(sources)) {
      var classes =
          files
              .map(file -> sources.relativize(file).toString())
              .filter(file -> file.endsWith(".java") && !file.endsWith("-info.java"))
              .sorted()
              .map(
                  file ->
                      DiscoverySelectors.selectClass(
                          loader, file.replace(".java", "").replace('/', '.')))
              .toList();
      TestPlan plan =
          LauncherFactory.create()
              .discover(LauncherDiscoveryRequestBuilder.request().selectors(classes).build());
      return plan.getRoots().stream()
          .flatMap(engine -> plan.getDescendants(engine).stream())
          .filter(test -> plan.getChildren(test).isEmpty())
          .map(test -> TestCase.of(name(), test))
          .toList();
    }
  }
}
