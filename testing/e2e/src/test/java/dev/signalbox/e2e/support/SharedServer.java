package dev.signalbox.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;

/**
 * One server with default settings for all tests of a JVM: {@code @RegisterExtension static final
 * SharedServer SHARED = new SharedServer()}. It starts on first use.
 *
 * <p>A test that uses it must not stop it, assume run ids, or leave jobs, variables or tables that
 * another test could see. The server is replaced after a test that failed or left a run unfinished.
 */
public final class SharedServer implements BeforeEachCallback, AfterEachCallback {
  private @Nullable Slot slot;
  private boolean used;

  /** JUnit closes it after the last test of the JVM. */
  private static final class Slot implements AutoCloseable {
    private @Nullable ServerProcess server;

    ServerProcess get() throws Exception {
      if (server == null) {
        Path directory = Files.createTempDirectory("shared");
        server = ServerProcess.start(directory.resolve("data"));
      }
      return server;
    }

    boolean isIdle() {
      return server != null
          && server.process().isAlive()
          && ThreeServers.info(server).getLiveRuns() == 0;
    }

    @Override
    public void close() throws IOException {
      ServerProcess ending = server;
      server = null;
      if (ending != null) {
        ending.close();
        ending.killKeeper();
      }
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    slot =
        context
            .getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedServer.class))
            .computeIfAbsent(Slot.class, _ -> new Slot(), Slot.class);
    used = false;
  }

  public ServerProcess get() throws Exception {
    if (slot == null) {
      throw new IllegalStateException("declare the SharedServer as a @RegisterExtension field");
    }
    used = true;
    return slot.get();
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (used && slot != null && (context.getExecutionException().isPresent() || !slot.isIdle())) {
      slot.close();
    }
  }
}
