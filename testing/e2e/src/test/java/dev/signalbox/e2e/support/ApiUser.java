package dev.signalbox.e2e.support;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.BackfillServiceGrpc;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import io.grpc.Channel;

/** The public API as one caller uses it. */
public record ApiUser(String token, Channel channel) {
  public SignalboxGrpc.SignalboxBlockingStub api() {
    return SignalboxGrpc.newBlockingStub(channel);
  }

  public JobServiceGrpc.JobServiceBlockingStub jobs() {
    return JobServiceGrpc.newBlockingStub(channel);
  }

  public ApplyJobsResponse apply(String name, String text) {
    return jobs()
        .apply(
            ApplyJobsRequest.newBuilder()
                .addDocuments(JobDocument.newBuilder().setName(name).setText(text))
                .setAuthor("claimed")
                .build());
  }

  public String run(RunRequest.Builder request) {
    return api().run(request.build()).getId();
  }

  public Run get(String run) {
    return api().get(GetRequest.newBuilder().setRun(run).build());
  }

  public String finished(RunRequest.Builder request) throws Exception {
    String run = run(request);
    Await.until(run + " ends", () -> get(run).hasEndTime());
    return run;
  }

  public Backfill backfill(BackfillRequest.Builder request) {
    return BackfillServiceGrpc.newBlockingStub(channel).begin(request.build());
  }
}
