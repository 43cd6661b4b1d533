package dev.signalbox.e2e.security;

import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.armada.JobSubmitRequest;
import dev.signalbox.api.armada.SubmitGrpc;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.BackfillServiceGrpc;
import dev.signalbox.api.v1.Blob;
import dev.signalbox.api.v1.ControlBackfillRequest;
import dev.signalbox.api.v1.DataSourceServiceGrpc;
import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListArtifactsRequest;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SetDataSourceRequest;
import dev.signalbox.api.v1.SetPoolRequest;
import dev.signalbox.api.v1.SetQueueRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.core.auth.Role;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.SecuredServer;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Creates one resource of each kind in a namespace, for the variables in role-matrix.txt. */
public final class RoleFixtures {
  static final String ARTIFACT = "out.txt";

  /** No worker has this label, so a run with it stays queued. */
  private static final String WAITING_TASK =
      "{\"name\": \"wait\", \"command\": {\"argv\": [\"true\"]}, \"runsOn\": [\"absent\"]}";

  private final Channel admin;
  private final String namespace;
  private final Map<String, String> values = new HashMap<>();

  public RoleFixtures(SecuredServer server, String namespace) throws Exception {
    this.admin = server.channel(server.admin);
    this.namespace = namespace;
    Stream.of("ns", "namespace", "armada-queue").forEach(name -> values.put(name, namespace));
    Stream.of("job", "queue", "pool", "secret", "variable", "datasource", "connection", "dataset")
        .forEach(kind -> values.put(kind, namespace + "/" + kind));
    values.put("dataSource", get("datasource"));
    values.put("task", WAITING_TASK);
    values.put("document", document("once", "\"runs-on\": [\"absent\"]").replace("\"", "\\\""));
    apply(document("held", "\"schedule\": \"0 0 1 1 *\", \"runs-on\": [\"absent\"]"));
    apply(
        "{namespace: %s, name: stateful, tasks: {load: {script: exit, state: {id: '0'}, produces: dataset}}}"
            .formatted(namespace));
    for (String kind :
        List.of(
            "job",
            "queue",
            "pool",
            "approval",
            "secret",
            "variable",
            "datasource",
            "connection",
            "backfill",
            "token",
            "run")) {
      restore(kind);
    }
    Job run = finished(RunRequest.newBuilder().setJob(get("job")));
    values.put("run", run.getId());
    values.put("runToken", run.getToken());
    var sql = RunRequest.newBuilder();
    sql.getSpecBuilder()
        .setName(namespace + "/sql")
        .addTasksBuilder()
        .setName("sql")
        .getSqlBuilder()
        .setText("select 1");
    values.put("sqlToken", finished(sql).getToken());
    var submit = JobSubmitRequest.newBuilder().setQueue(namespace).setJobSetId("set");
    submit.addJobRequestItemsBuilder();
    values.put(
        "armada-job",
        SubmitGrpc.newBlockingStub(admin)
            .submitJobs(submit.build())
            .getJobResponseItems(0)
            .getJobId());
    values.put("armadaJob", get("armada-job"));
  }

  private String document(String name, String keys) {
    return "{\"namespace\": \"%s\", \"name\": \"%s\", \"tasks\": {\"main\": {\"script\": \"echo x >%s\", \"artifacts\": [\"%3$s\"]}}, %s}"
        .formatted(
            namespace, name, ARTIFACT, keys.replaceFirst("\"runs-on\".*", "\"defaults\": {$0}"));
  }

  private void apply(String text) {
    var request =
        ApplyJobsRequest.newBuilder().addDocuments(JobDocument.newBuilder().setText(text));
    var _ = JobServiceGrpc.newBlockingStub(admin).apply(request.build());
  }

  private Job finished(RunRequest.Builder request) throws Exception {
    var api = SignalboxGrpc.newBlockingStub(admin);
    Job job = api.run(request.build());
    GetRequest get = GetRequest.newBuilder().setRun(job.getId()).build();
    Await.until(
        job.getId() + " succeeds", () -> api.status(get).getCode() == JobStatus.Code.SUCCEEDED);
    return job;
  }

  private String get(String name) {
    return Objects.requireNonNull(values.get(name), "RoleFixtures has no " + name);
  }

  /** The value of a role-matrix.txt placeholder for the given caller. */
  public String get(String name, String token, Channel caller) {
    return switch (name) {
      case "credential" -> token;
      case "blob" -> blob(caller);
      default -> get(name);
    };
  }

  /** The blob reference that the API gives this caller, or the bare hash if it gives none. */
  private String blob(Channel caller) {
    var request = ListArtifactsRequest.newBuilder().setRun(get("run")).build();
    Blob blob;
    try {
      blob =
          FileServiceGrpc.newBlockingStub(caller)
              .listArtifacts(request)
              .getArtifacts(0)
              .getArchive();
    } catch (StatusRuntimeException e) {
      blob =
          FileServiceGrpc.newBlockingStub(admin)
              .listArtifacts(request)
              .getArtifacts(0)
              .getArchive();
    }
    return "{\"sha256\": \"%s\", \"size\": %d, \"permit\": \"%s\"}"
        .formatted(blob.getSha256(), blob.getSize(), blob.getPermit());
  }

  /** Undoes what a successful call may have done. */
  public void restoreAfter(MatrixRow row) throws Exception {
    if (row.json().contains("$approval")) {
      restore("approval");
    } else if (row.role() != Role.VIEWER && row.namesNamespace()) {
      restore(row.operation().rule().getResource().split("/", 2)[0]);
    }
  }

  private void restore(String kind) throws Exception {
    switch (kind) {
      case "job" -> {
        apply(document("job", "\"schedule\": \"0 0 1 1 *\""));
        apply(document("listener", "\"on\": {\"event\": \"ping\"}, \"runs-on\": [\"absent\"]"));
        var resume = PauseJobRequest.newBuilder().setJob(get("job")).setResume(true);
        var _ = JobServiceGrpc.newBlockingStub(admin).pause(resume.build());
      }
      case "queue" -> {
        var request = SetQueueRequest.newBuilder().setName(get(kind)).setConcurrency(1);
        var _ = LimitServiceGrpc.newBlockingStub(admin).setQueue(request.build());
      }
      case "pool" -> {
        var request = SetPoolRequest.newBuilder().setName(get(kind)).setSlots(1);
        var _ = LimitServiceGrpc.newBlockingStub(admin).setPool(request.build());
      }
      case "approval" -> openApproval();
      case "secret" -> {
        var _ = SecretServiceGrpc.newBlockingStub(admin).set(value(kind));
      }
      case "variable" -> {
        var _ = VariableServiceGrpc.newBlockingStub(admin).set(value(kind));
      }
      case "datasource", "connection" -> {
        var request =
            SetDataSourceRequest.newBuilder().setName(get(kind)).setUrl("duckdb::memory:");
        var _ = DataSourceServiceGrpc.newBlockingStub(admin).setDataSource(request.build());
      }
      case "backfill" -> restoreBackfill();
      case "token" -> {
        var request = SecuredServer.request("spare", "viewer:" + namespace).build();
        values.put(kind, AuthGrpc.newBlockingStub(admin).createToken(request).getInfo().getId());
      }
      case "run" -> {
        var request = RunRequest.newBuilder();
        JsonFormat.parser()
            .merge(
                WAITING_TASK,
                request.getSpecBuilder().setName(namespace + "/live").addTasksBuilder());
        values.put("liveRun", SignalboxGrpc.newBlockingStub(admin).run(request.build()).getId());
      }
      default -> {}
    }
  }

  private SetValueRequest value(String kind) {
    return SetValueRequest.newBuilder().setName(get(kind)).setValue("x").build();
  }

  private void restoreBackfill() {
    var backfills = BackfillServiceGrpc.newBlockingStub(admin);
    if (values.containsKey("backfill")) {
      var cancel =
          ControlBackfillRequest.newBuilder().setBackfill(get("backfill")).setAction("CANCEL");
      var _ = backfills.control(cancel.build());
    }
    var request =
        BackfillRequest.newBuilder()
            .setJob(namespace + "/held")
            .setFrom("2020-01-01")
            .setTo("2020-01-02");
    values.put("backfill", backfills.begin(request.build()).getId());
  }

  private void openApproval() throws Exception {
    ApiUser user = new ApiUser("", admin);
    var request = Client.document("tasks: {review: {wait-for: {approval: Publish, by: viewer}}}");
    String run = user.run(request.toBuilder().setName(namespace + "/approval"));
    Await.until(run + " asks", () -> user.get(run).getTasks(0).getApproval().getOpen());
    values.put("approval", run);
  }
}
