package dev.signalbox.e2e.support;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.Task;
import io.grpc.Channel;
import java.util.concurrent.TimeUnit;

/** Runs jobs as a cluster admin. Namespace policies also apply to admins. */
public record PolicyRuns(Channel channel) {
  public static Policy.Builder policy(String namespace, String user) {
    return Policy.newBuilder().setNamespace(namespace).setUser(user);
  }

  public SignalboxGrpc.SignalboxBlockingStub api() {
    return SignalboxGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  private static String job(String namespace, String name, String tasks) {
    return "namespace: %s\nname: %s\ntasks:\n%s".formatted(namespace, name, tasks.indent(2));
  }

  public String submit(String namespace, String tasks) {
    return api().run(Client.document(job(namespace, "test", tasks))).getId();
  }

  public void apply(String namespace, String name, String tasks) {
    apply(namespace, name, tasks, "");
  }

  /** Registers a job with extra top-level keys, given as lines of YAML. */
  public void apply(String namespace, String name, String tasks, String keys) {
    var document =
        JobDocument.newBuilder().setName("job.yaml").setText(keys + job(namespace, name, tasks));
    var _ =
        JobServiceGrpc.newBlockingStub(channel)
            .apply(ApplyJobsRequest.newBuilder().addDocuments(document).build());
  }

  public Run run(String namespace, String tasks) throws Exception {
    return ended(submit(namespace, tasks));
  }

  public Run get(String id) {
    return api().get(GetRequest.newBuilder().setRun(id).build());
  }

  /** Waits until the run's message gives this cause for not starting, and cancels it. */
  public void waitsBecause(String id, String cause) throws Exception {
    Await.until(id + " waits because of: " + cause, () -> get(id).getMessage().contains(cause));
    var _ = api().cancel(CancelRequest.newBuilder().setRun(id).build());
  }

  public Run ended(String id) throws Exception {
    Await.until(id + " has ended", () -> get(id).hasEndTime());
    return get(id);
  }

  public String log(String id, String task) {
    StringBuilder text = new StringBuilder();
    api()
        .logs(LogsRequest.newBuilder().setRun(id).setTask(task).build())
        .forEachRemaining(chunk -> text.append(chunk.getData().toStringUtf8()));
    return text.toString();
  }

  /** A task's state, the message of its last attempt, and its log. */
  public String result(Run run, String name) {
    Task task = task(run, name);
    return task.getAttemptsCount() == 0
        ? task.getState()
        : task.getState()
            + " "
            + task.getAttemptsList().getLast().getMessage()
            + "\n"
            + log(run.getId(), name);
  }

  public static Task task(Run run, String name) {
    return run.getTasksList().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
