package dev.signalbox.worker.engine.container;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskSpec;
import java.util.Optional;

/** The credentials for pulling a task's image. */
public record RegistryLogin(String registry, String user, String password) {
  private static final String DOCKER_HUB = "https://index.docker.io/v1/";

  /** Empty if the task has no {@code credentials}. */
  public static Optional<RegistryLogin> of(TaskSpec task) throws CannotRunException {
    String secret = task.env().get(Container.LOGIN_VARIABLE);
    if (secret == null) {
      return Optional.empty();
    }
    String[] login = secret.strip().split(":", 2);
    if (login.length < 2) {
      throw new CannotRunException(
          ErrorCode.CONTAINER_REJECTED,
          "the secret named by container.credentials must have the form" + " USER:PASSWORD");
    }
    return Optional.of(new RegistryLogin(registryOf(task.container().image()), login[0], login[1]));
  }

  /** The name under which logins for an image are stored. */
  public static String registryOf(String image) {
    String[] name = image.split("/", 2);
    boolean hasHost =
        name.length > 1
            && name[0].matches("localhost|.*[.:].*")
            && !name[0].matches("(index\\.)?docker\\.io");
    return hasHost ? name[0] : DOCKER_HUB;
  }

  /** Returns the login in the format of Docker and Kubernetes. */
  public ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("username", user)
        .put("password", password)
        .put("serveraddress", registry);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return user + " at " + registry;
  }
}
