package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.LineageRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.TriggerRequest;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shared;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class DatasetRolesTest {
  @RegisterExtension static final Shared<SecuredServer> SHARED = Shared.securedServer();

  private static final String SCRIPT = "script: 'true'\n";

  @Test
  void aDatasetOfAnotherNamespaceNeedsTheViewerRoleAndLineageHidesItsJobs() throws Exception {
    SecuredServer server = SHARED.get();
    String etlSpace = SHARED.namespace("etl");
    String financeSpace = SHARED.namespace("finance");
    ApiUser admin = new ApiUser(server.admin, server.channel(server.admin));
    String token = server.token("etl-user", "editor:" + etlSpace);
    ApiUser etl = new ApiUser(token, server.channel(token));
    for (String use :
        List.of(
            "on: {any: " + financeSpace + "/x}",
            "reads: " + financeSpace + "/x",
            "freshness: {" + financeSpace + "/x: 1d}",
            "schedule: '0 0 1 1 *'\nafter: {datasets: " + financeSpace + "/x}")) {
      assertThatThrownBy(() -> etl.apply(etlSpace + "/report", SCRIPT + use))
          .hasMessageContaining("viewer in " + financeSpace);
    }
    var wait =
        JobDocument.newBuilder()
            .setName(etlSpace + "/report")
            .setText("wait-for: {dataset: " + financeSpace + "/x}");
    assertThatThrownBy(() -> etl.run(RunRequest.newBuilder().setDocument(wait)))
        .hasMessageContaining("viewer in " + financeSpace);
    etl.apply(etlSpace + "/export", SCRIPT + "reads: raw\nproduces: rows");
    admin.apply(
        financeSpace + "/import",
        SCRIPT + "on: {any: [" + etlSpace + "/rows, " + etlSpace + "/raw]}");
    var lineage = LineageRequest.newBuilder().setName(etlSpace + "/export").build();
    assertThat(DatasetServiceGrpc.newBlockingStub(etl.channel()).getLineage(lineage).toString())
        .contains(etlSpace + "/rows")
        .doesNotContain(financeSpace);
    assertThat(
            DatasetServiceGrpc.newBlockingStub(admin.channel()).getLineage(lineage).getEdgesList())
        .hasSize(4);
    assertThat(
            etl.jobs()
                .delete(DeleteJobRequest.newBuilder().setJob(etlSpace + "/export").build())
                .getWarningsList())
        .containsExactly(
            "this removes the last producer of dataset "
                + etlSpace
                + "/rows, which is used by a job of another namespace");
  }

  @Test
  void aTeamSeesOnlyItsOwnFreshnessLimitsAndNoHiddenProducer() throws Exception {
    SecuredServer server = SHARED.get();
    String alpha = SHARED.namespace("alpha");
    String beta = SHARED.namespace("beta");
    ApiUser admin = new ApiUser(server.admin, server.channel(server.admin));
    admin.apply(alpha + "/merger", SCRIPT + "produces: orders\nfreshness: {orders: 26h}");
    admin.apply(
        beta + "/report",
        SCRIPT + "on: {all: %s/orders}\nfreshness: {%1$s/orders: 1m}".formatted(alpha));
    var dataset = GetDatasetRequest.newBuilder().setDataset(alpha + "/orders").build();
    var owner =
        DatasetServiceGrpc.newBlockingStub(
            server.channel(server.token("owner", "editor:" + alpha)));
    assertThat(owner.get(dataset).getMaxAge().getSeconds()).isEqualTo(26 * 3_600);
    assertThat(
            DatasetServiceGrpc.newBlockingStub(admin.channel())
                .get(dataset)
                .getMaxAge()
                .getSeconds())
        .isEqualTo(60);

    var reader =
        DatasetServiceGrpc.newBlockingStub(
            server.channel(server.token("reader", "viewer:" + beta)));
    assertThat(
            reader
                .getTrigger(TriggerRequest.newBuilder().setJob(beta + "/report").build())
                .getReasonsList())
        .containsExactly(
            "waits for an update of dataset " + alpha + "/orders, produced in another namespace");
  }
}
