package dev.signalbox.worker.engine.docker;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Container.Pull;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.RegistryLogin;
import dev.signalbox.worker.engine.docker.DockerApi.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** Makes the container of an attempt, with its image and its script; says why it cannot run. */
record ContainerMaker(
    DockerApi docker,
    AttemptOrder order,
    String container,
    DockerEngine.Owner owner,
    AttemptListener listener) {
  /**
   * Makes it, unless there is one of this name: then that one is the attempt's.
   *
   * @return whether it is new, and so has never run
   */
  boolean make() throws IOException, CannotRunException {
    boolean fresh = create();
    if (order.task().action() instanceof Action.Script script && ContainerConfig.isFile(script)) {
      byte[] text = script.text().getBytes(StandardCharsets.UTF_8);
      unpack(TarArchive.of("", Map.of(ContainerConfig.SCRIPT, text)));
    }
    if (!order.files().isEmpty()) {
      unpack(TarArchive.of(ContainerConfig.ASSETS + "/", order.files()));
    }
    return fresh;
  }

  private void unpack(byte[] tar) throws IOException, CannotRunException {
    try {
      docker.unpack(container, tar);
    } catch (RefusedException e) {
      throw refused(e.words());
    }
  }

  private boolean create() throws IOException, CannotRunException {
    Container asked = order.task().container();
    if (asked.pull() == Pull.ALWAYS) {
      pull(asked.image());
    }
    try {
      return tryCreate();
    } catch (RefusedException e) {
      if (!e.notFound()) {
        throw refused(e.words());
      }
      if (asked.pull() != Pull.MISSING) {
        throw new CannotRunException(
            "SB-CONTAINER-404: the image "
                + asked.image()
                + " is not on this worker, and pull is \""
                + asked.pull().word()
                + "\"; pull it there, or write pull: missing");
      }
    }
    pull(asked.image());
    try {
      return tryCreate();
    } catch (RefusedException e) {
      throw refused(e.words());
    }
  }

  private boolean tryCreate() throws IOException {
    try {
      docker.create(container, ContainerConfig.of(order, owner));
      return true;
    } catch (RefusedException e) {
      if (!e.conflict()) {
        throw e;
      }
      if (docker.inspect(container).isEmpty()) {
        // Its name is taken before it is there, and for a while after it is gone.
        throw new IOException("the container " + container + " is being made or removed");
      }
      return false;
    }
  }

  private void pull(String image) throws IOException, CannotRunException {
    // Asked first, so that a daemon that is away does not give two reasons in turn.
    docker.ping();
    listener.waiting(order.key(), "the image " + image + " is being pulled");
    try {
      docker.pull(image, RegistryLogin.of(order.task()));
    } catch (RefusedException e) {
      throw new CannotRunException(
          "SB-CONTAINER-404: the image "
              + image
              + " cannot be pulled: "
              + e.words()
              + "; check its name, its credentials, and that this worker reaches its registry");
    }
  }

  /** What it means that the daemon does not make or start a container. */
  static CannotRunException refused(String words) {
    boolean noProgram =
        words.contains("executable file not found")
            || words.toLowerCase(Locale.ROOT).contains("no such file or directory");
    return new CannotRunException(
        noProgram
            ? "SB-CONTAINER-422: the image has no such program, or no interpreter for it: " + words
            : "SB-CONTAINER-400: Docker refuses the container: " + words);
  }
}
