package dev.signalbox.e2e.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;

/**
 * Embedded servers with default settings for all tests of a JVM: {@code @RegisterExtension static
 * final Shared<TestServer> SHARED = Shared.server()}. They start on first use.
 *
 * <p>A test must not assume run ids, and puts what it leaves behind into its own {@link
 * #namespace}. The servers are replaced after a test that failed, stopped one, or left a run
 * unfinished.
 */
public final class Shared<T extends AutoCloseable>
    implements BeforeEachCallback, AfterEachCallback {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  private final String kind;
  private final Starter<T> starter;
  private final Predicate<T> isIdle;
  private @Nullable Slot<T> slot;
  private boolean used;

  private interface Starter<T> {
    T start(Path directory) throws Exception;
  }

  /** Holds the shared servers. JUnit closes it after the JVM's last test. */
  @SuppressWarnings("try") // Closing the servers may be interrupted.
  private static final class Slot<T extends AutoCloseable> implements AutoCloseable {
    private @Nullable T servers;

    @Override
    public void close() throws Exception {
      T ending = servers;
      servers = null;
      if (ending instanceof TestServer single) {
        single.discard();
      } else if (ending != null) {
        ending.close();
      }
    }
  }

  private Shared(String kind, Starter<T> starter, Predicate<T> isIdle) {
    this.kind = kind;
    this.starter = starter;
    this.isIdle = isIdle;
  }

  public static Shared<TestServer> server() {
    return new Shared<>(
        "server", directory -> TestServer.embedded(directory.resolve("data")), Shared::isIdle);
  }

  public static Shared<SecuredServer> securedServer() {
    return new Shared<>(
        "secured",
        directory -> SecuredServer.embedded(directory.resolve("data")),
        server -> server.node.isAlive() && server.liveRuns() == 0);
  }

  public static Shared<ThreeServers> cluster() {
    return new Shared<>(
        "cluster",
        ThreeServers::embedded,
        cluster -> cluster.all().stream().allMatch(Shared::isIdle));
  }

  private static boolean isIdle(TestServer server) {
    return server.isAlive() && ThreeServers.info(server).getLiveRuns() == 0;
  }

  @Override
  @SuppressWarnings("unchecked") // Each key of the store always holds the same type.
  public void beforeEach(ExtensionContext context) {
    slot =
        (Slot<T>)
            context
                .getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(Shared.class))
                .computeIfAbsent(kind, _ -> new Slot<T>());
    used = false;
  }

  public T get() throws Exception {
    Slot<T> current = slot();
    used = true;
    if (current.servers == null) {
      current.servers = starter.start(Files.createTempDirectory("shared"));
    }
    return current.servers;
  }

  /** A new name for a namespace of the current test, such as {@code etl-7}. */
  public String namespace(String prefix) {
    return prefix + "-" + NAMESPACES.incrementAndGet();
  }

  private Slot<T> slot() {
    if (slot == null) {
      throw new IllegalStateException("declare it as a @RegisterExtension field");
    }
    return slot;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    T servers = slot().servers;
    if (used
        && servers != null
        && (context.getExecutionException().isPresent() || !isIdle.test(servers))) {
      slot().close();
    }
  }
}
