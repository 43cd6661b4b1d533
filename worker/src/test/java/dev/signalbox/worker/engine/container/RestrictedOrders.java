package dev.signalbox.worker.engine.container;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.worker.engine.AttemptOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Creates start requests for a namespace whose policy allows one user and one mount. */
public abstract class RestrictedOrders {
  @TempDir protected Path temp;

  protected AttemptOrder order(TaskSpec task) throws IOException {
    List<String> none = List.of();
    var policy =
        new NamespacePolicy(
            "etl", "61001:61002", List.of("*"), List.of(temp.toString()), none, none, none);
    var key = new AttemptKey(new RunId(1), "a", 1, 1);
    return ContainerPolicy.apply(
        new AttemptOrder(key, "etl/job", task, Map.of(), temp).withPolicy(policy));
  }

  protected static TaskSpec command() {
    return TaskSpec.of("a", new Action.Command(List.of("true")));
  }

  protected static TaskSpec mounting(Path source) {
    List<String> mounts = List.of(source + ":/data");
    return command()
        .withContainer(
            new Container("image", Container.Pull.MISSING, List.of(), "", "", mounts, 0, 0));
  }
}
