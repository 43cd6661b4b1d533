package dev.signalbox.worker.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.files.SharedDirectory;
import dev.signalbox.worker.engine.Transfer;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.RestrictedOrders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContainerPolicyTest extends RestrictedOrders {

  @Test
  void dockerRunsAsThePolicysUser() throws Exception {
    JsonNode config =
        ContainerConfig.of(order(mounting(temp)), new DockerEngine.Owner("c", "w"), false);
    assertThat(config.path("User").asText()).isEqualTo("61001:61002");
    assertThat(config.at("/HostConfig/SecurityOpt/0").asText()).isEqualTo("no-new-privileges");
  }

  @Test
  void aSubdirectoryIsMountedOnlyIfNoLinkCanLeadElsewhere() throws Exception {
    Path plain = temp.resolve("plain");
    Files.createDirectories(plain.resolve("below"));
    Path link = Files.createSymbolicLink(temp.resolve("link"), plain);
    assertThat(order(mounting(plain)).task().container().mounts())
        .containsExactly(plain + ":/data");
    assertThatThrownBy(() -> order(mounting(link.resolve("below"))))
        .hasMessageContaining(link + " is missing or is a symbolic link");
    Files.setPosixFilePermissions(plain, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThatThrownBy(() -> order(mounting(plain.resolve("below"))))
        .hasMessageContaining("a task could replace");
  }

  @Test
  void theWorkerReadsNothingThroughARestrictedTasksMount() throws Exception {
    Files.writeString(temp.resolve("report"), "text");
    assertThat(readsMount(false)).isTrue();
    assertThat(readsMount(true)).isFalse();
  }

  /** Whether the worker looks in a container's bind mount for a file that a task output names. */
  @SuppressWarnings("NullAway") // No files are transferred, so null is safe.
  private boolean readsMount(boolean restricted) {
    var plan = new FilePlan(List.of(), false, List.of(), List.of("file"), SharedDirectory.NONE);
    var transfer =
        new Transfer(mounting(temp).withWorkdir("/data"), Optional.empty(), plan, restricted);
    return new Workspace(temp.resolve("home"), transfer, null)
        .hasArtifacts(Map.of("file", "report"));
  }
}
