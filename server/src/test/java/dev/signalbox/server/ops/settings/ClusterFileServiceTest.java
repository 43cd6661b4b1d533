package dev.signalbox.server.ops.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.signalbox.api.v1.ApplyClusterFileRequest;
import dev.signalbox.api.v1.ApplyClusterFileResponse;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterFileServiceTest {
  private final FakeReplica replica = new FakeReplica();
  private final Services services =
      replica.service(ServiceLimits.DEFAULT, Thread::startVirtualThread);

  private ApplyClusterFileResponse apply(String variables, boolean prune) {
    String text = "version: 1\nnamespaces: {default: {variables: {" + variables + "}}}";
    var request = ApplyClusterFileRequest.newBuilder().setText(text).setPrune(prune).build();
    return new ClusterFileService(services, replica.authStore()).apply(Caller.ANONYMOUS, request);
  }

  private void setByTask(String name, String value) {
    var _ =
        replica.apply(
            new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, name, value, "run r1 of load"));
  }

  private List<String> variables() {
    return replica.values().all(SharedValue.Kind.VARIABLE).stream()
        .map(each -> each.name() + "=" + each.text())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVariableThatATaskHasSetKeepsItsValue(boolean prune) {
    assertThat(apply("cursor: '0'", prune).getWarningsList()).isEmpty();
    setByTask("cursor", "2");

    ApplyClusterFileResponse response = apply("cursor: '0', region: eu", prune);

    assertThat(variables()).containsExactly("cursor=2", "region=eu");
    assertThat(response.getChangesList()).hasSize(1);
    assertThat(response.getWarningsList())
        .singleElement(STRING)
        .contains("run r1 of load", "signalbox variable set cursor VALUE");
    assertThat(apply("cursor: '2', region: eu", prune).getWarningsList()).isEmpty();
  }

  @Test
  void pruningNamesWhatItKeepsAndTheJobsThatUseWhatItDeletes() {
    apply("region: eu, unused: x", false);
    setByTask("cursor", "2");
    var jobs = ApplyJobsRequest.newBuilder();
    for (String job :
        List.of(
            "{name: a, command: [echo, '${vars.region}']}",
            "{name: b, script: x, reads-vars: region}",
            "{name: c, script: x}")) {
      jobs.addDocuments(JobDocument.newBuilder().setText(job));
    }
    services.jobs().apply(Caller.ANONYMOUS, jobs.build()).toCompletableFuture().join();

    assertThat(apply("", true).getWarningsList())
        .satisfiesExactlyInAnyOrder(
            kept -> assertThat(kept).contains("cursor", "signalbox variable delete"),
            used -> assertThat(used).contains("variable region").endsWith(": a, b"));
    assertThat(variables()).containsExactly("cursor=2");
  }
}
