package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.ApprovalAnswer;
import dev.signalbox.api.v1.AuditGrpc;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SetPoolRequest;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shared;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who may answer approvals and use pools. {@link SingleSignOnTest} covers users and groups. */
@Tag("slow")
class ApproversAndPoolsTest {
  @RegisterExtension static final Shared<SecuredServer> SHARED = Shared.securedServer();

  private final String etlSpace = SHARED.namespace("etl");
  private final String financeSpace = SHARED.namespace("finance");
  private SecuredServer server;
  private ApiUser admin;

  @BeforeEach
  void connect() throws Exception {
    server = SHARED.get();
    admin = new ApiUser(server.admin, server.channel(server.admin));
  }

  private ApiUser user(String name, String... grants) throws IOException {
    String token = server.token(name, grants);
    return new ApiUser(token, server.channel(token));
  }

  private RunRequest.Builder adHoc(String text) {
    return Client.document(text).toBuilder().setName(etlSpace + "/once");
  }

  private ApprovalAnswer open(String text, String task) throws Exception {
    String run = admin.run(adHoc(text));
    Await.until(
        run + " asks",
        () ->
            admin.get(run).getTasksList().stream().anyMatch(each -> each.getApproval().getOpen()));
    return ApprovalAnswer.newBuilder().setRun(run).setTask(task).setAuthor("claimed").build();
  }

  private static void assertDenied(ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageContaining("SB-AUTH-403");
  }

  @Test
  void aTokenMatchesOnlyRolesAndItsAnswerIsAudited() throws Exception {
    var answer =
        open(
            "tasks: {review: {wait-for: {approval: Publish, by: [editor, 'user:ann', 'group:ann']}}}",
            "review");
    assertDenied(() -> user("ann", "runner:" + etlSpace).api().reject(answer));
    assertThat(user("bob", "admin:" + etlSpace).api().approve(answer).getTasks(0).getValuesMap())
        .containsEntry("by", "bob");

    Await.until("both answers are audited", () -> audited(answer.getRun()).size() >= 3);
    assertThat(audited(answer.getRun()))
        .containsExactlyInAnyOrder(
            "admin Run/Execute  ok",
            "ann Signalbox/Reject review denied",
            "bob Signalbox/Approve review ok");
  }

  private List<String> audited(String run) {
    return AuditGrpc.newBlockingStub(admin.channel())
        .list(ListAuditRequest.newBuilder().setNamespace(etlSpace).build())
        .getEntriesList()
        .stream()
        .filter(entry -> entry.getResource().equals("run/" + run))
        .map(
            entry ->
                String.join(
                    " ",
                    entry.getCaller(),
                    entry.getOperation(),
                    entry.getDetailsOrDefault("request.task", ""),
                    entry.getOutcome()))
        .toList();
  }

  @Test
  void theDefaultApproversAreTheRunnersOfTheDeclaringJob() throws Exception {
    admin.apply(financeSpace + "/pay", "tasks: {review: {wait-for: {approval: Pay}}}");
    var answer = open("tasks: {pay: {job: " + financeSpace + "/pay}}", "pay.review");
    assertDenied(
        () -> user("outer", "admin:" + etlSpace, "viewer:" + financeSpace).api().approve(answer));
    ApiUser inner = user("inner", "viewer:" + etlSpace, "runner:" + financeSpace);
    assertThat(inner.api().reject(answer).getState()).isEqualTo("FAILED");
    assertThat(inner.api().reject(answer).getState()).as("repeated").isEqualTo("FAILED");
  }

  @Test
  void choosingAPoolOfAnotherNamespaceNeedsTheRunnerRoleThere() throws Exception {
    var pool = SetPoolRequest.newBuilder().setName(financeSpace + "/db").setSlots(1).build();
    var _ = LimitServiceGrpc.newBlockingStub(admin.channel()).setPool(pool);
    String text = "tasks: {a: {script: exit, pool: " + financeSpace + "/db}}\n";
    ApiUser etl = user(etlSpace, "editor:" + etlSpace);
    assertDenied(() -> etl.apply(etlSpace + "/load", text));
    assertDenied(() -> etl.run(adHoc(text)));

    admin.apply(etlSpace + "/load", text);
    etl.apply(etlSpace + "/load", text + "priority: 1");
    String run = etl.finished(RunRequest.newBuilder().setJob(etlSpace + "/load"));
    assertThat(etl.get(run).getState()).isEqualTo("SUCCEEDED");
  }
}
