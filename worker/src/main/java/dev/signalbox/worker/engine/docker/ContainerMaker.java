package dev.signalbox.worker.engine.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Container.Pull;
import dev.signalbox.files.Archives;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.RegistryLogin;
import dev.signalbox.worker.engine.docker.DockerApi.RejectedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Creates an attempt's container, pulls its image and uploads its script. */
record ContainerMaker(
    DockerApi docker,
    AttemptOrder order,
    String container,
    DockerEngine.Owner owner,
    AttemptListener listener) {
  /** Creates the container, or reuses one of the same name. Returns whether it is new. */
  boolean make() throws IOException, CannotRunException {
    boolean fresh = create();
    if (order.task().action() instanceof Action.Script script && ContainerConfig.isFile(script)) {
      byte[] text = script.text().getBytes(StandardCharsets.UTF_8);
      unpack(Archives.packReadOnly("", Map.of(ContainerConfig.SCRIPT, text)));
    }
    if (!order.files().isEmpty()) {
      Map<String, byte[]> files = order.withFilesIn("/" + ContainerConfig.ASSETS).files();
      unpack(Archives.packReadOnly(ContainerConfig.ASSETS + "/", files));
    }
    return fresh;
  }

  private void unpack(byte[] tar) throws IOException, CannotRunException {
    try {
      docker.unpack(container, tar);
    } catch (RejectedException e) {
      throw rejected(e.errorMessage());
    }
  }

  private boolean create() throws IOException, CannotRunException {
    Container asked = order.task().container();
    if (asked.pull() == Pull.ALWAYS) {
      pull(asked.image());
    }
    try {
      return tryCreate();
    } catch (RejectedException e) {
      if (!e.notFound()) {
        throw rejected(e.errorMessage());
      }
      if (asked.pull() != Pull.MISSING) {
        throw new CannotRunException(
            ErrorCode.CONTAINER_IMAGE_NOT_FOUND,
            ("the image %s is not on this worker, and pull is \"%s\"; pull the image on the"
                    + " worker, or set pull: missing")
                .formatted(asked.image(), asked.pull().word()));
      }
    }
    pull(asked.image());
    try {
      return tryCreate();
    } catch (RejectedException e) {
      throw rejected(e.errorMessage());
    }
  }

  private boolean tryCreate() throws IOException {
    try {
      docker.create(container, ContainerConfig.of(order, owner, docker.isPodman()));
      return true;
    } catch (RejectedException e) {
      if (!e.conflict()) {
        throw e;
      }
      if (docker.inspect(container).isEmpty()) {
        // Docker reserves a name during creation and briefly after removal. The caller retries.
        throw new IOException("the container " + container + " is being created or removed");
      }
      return false;
    }
  }

  private void pull(String image) throws IOException, CannotRunException {
    // Fail here if the daemon is down. Otherwise the status that users see would alternate between
    // "being pulled" and "not responding" on every retry.
    docker.ping();
    listener.waiting(order.key(), "the image " + image + " is being pulled");
    Optional<RegistryLogin> own = RegistryLogin.of(order.task());
    List<String> problems = new ArrayList<>();
    Optional<ObjectNode> login =
        own.map(RegistryLogin::json).or(() -> storedLogin(image, problems));
    // Retry anonymously: the "docker login" credentials may be stale, and the image public.
    if (tryPull(image, login, problems)
        || (own.isEmpty()
            && login.isPresent()
            && tryPull(image, Optional.empty(), new ArrayList<>()))) {
      return;
    }
    throw new CannotRunException(
        ErrorCode.CONTAINER_IMAGE_NOT_FOUND,
        ("the image %s cannot be pulled: %s; check the image name, the credentials, and that"
                + " this worker can reach the registry")
            .formatted(image, String.join("; ", problems.reversed())));
  }

  private Optional<ObjectNode> storedLogin(String image, List<String> problems) {
    if (!order.policy().runsAsServer()) {
      // A task of another OS user must not use the worker's "docker login" credentials.
      return Optional.empty();
    }
    try {
      return new DockerCliConfig(System.getenv()).login(image);
    } catch (IOException e) {
      problems.add("cannot read the credentials stored by docker login: " + e.getMessage());
      return Optional.empty();
    }
  }

  private boolean tryPull(String image, Optional<ObjectNode> login, List<String> problems)
      throws IOException {
    try {
      docker.pull(image, login);
      return true;
    } catch (RejectedException e) {
      problems.add(e.errorMessage());
      return false;
    }
  }

  /** Converts the daemon's error for a create or start request into an error for users. */
  static CannotRunException rejected(String message) {
    boolean noProgram =
        message.contains("executable file not found")
            || message.toLowerCase(Locale.ROOT).contains("no such file or directory");
    return new CannotRunException(
        noProgram
            ? ErrorCode.CONTAINER_PROGRAM_NOT_FOUND.message(
                "the program or its interpreter was not found in the image: " + message)
            : ErrorCode.CONTAINER_REJECTED.message("Docker rejected the container: " + message));
  }
}
