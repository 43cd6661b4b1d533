package dev.signalbox.server.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.KeptJob;
import dev.signalbox.api.v1.ListJobsResponse;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SendEventRequest;
import dev.signalbox.api.v1.SendEventResponse;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.QueryParameter;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.service.JobService;
import dev.signalbox.server.service.RunService;
import java.util.List;

/** The paths of the jobs that the cluster keeps. */
final class JobRoutes {
  private static final String ONE = "/v1/jobs/{job}";
  private static final String KEEP =
      "Keep a job: the body is its document, as application/yaml or application/json";
  private static final List<QueryParameter> NONE = List.of();
  private static final Descriptor LIST = ListJobsResponse.getDescriptor();
  private static final Descriptor RUN = RunRequest.getDescriptor();
  private static final Descriptor APPLY = ApplyJobsRequest.getDescriptor();
  private static final Descriptor APPLIED = ApplyJobsResponse.getDescriptor();
  private static final Descriptor EVENT = SendEventRequest.getDescriptor();
  private static final Descriptor STARTED = SendEventResponse.getDescriptor();
  private static final Descriptor JOB = KeptJob.getDescriptor();

  private final RunService runs;
  private final JobService jobs;
  private final Answers answers;
  private final Bodies bodies;

  JobRoutes(RunService runs, Answers answers, Bodies bodies) {
    this.runs = runs;
    this.jobs = runs.jobs();
    this.answers = answers;
    this.bodies = bodies;
  }

  List<Route> routes() {
    return List.of(
        Calls.get("/v1/jobs", "listJobs", "Kept jobs by name", Answer.json(LIST))
            .with(Query.OF_JOBS)
            .by(this::list),
        Calls.post("/v1/jobs", "keepJob", KEEP, null, APPLIED).by(this::keep),
        Calls.post("/v1/events", "sendEvent", "Start the jobs that wait for it", EVENT, STARTED)
            .by(this::sendEvent),
        Calls.post("/v1/jobs:apply", "applyJobs", "Keep several", APPLY, APPLIED).by(this::apply),
        Calls.post("/v1/jobs:plan", "planJobs", "What that would do", APPLY, APPLIED)
            .by(this::plan),
        Calls.get(ONE, "getJob", "A kept job", Answer.json(JOB)).with(Query.OF_JOB).by(this::get),
        new Calls.Draft(
                "DELETE", ONE, "deleteJob", "Keep it no more", null, NONE, Answer.json(APPLIED))
            .by(this::delete),
        Calls.post(ONE + ":run", "runJob", "Start a run of it", RUN, Job.getDescriptor())
            .by(this::run),
        Calls.post(ONE + ":pause", "pauseJob", "Let its runs wait", null, JOB).by(this::pause),
        Calls.post(ONE + ":resume", "resumeJob", "Let them go on", null, JOB).by(this::resume));
  }

  private void keep(Visit visit) throws Exception {
    JobDocument document =
        JobDocument.newBuilder().setText(bodies.document(visit.exchange())).build();
    ApplyJobsRequest request = ApplyJobsRequest.newBuilder().addDocuments(document).build();
    send(visit, Calls.await(jobs.apply(visit.caller(), request)));
  }

  private void sendEvent(Visit visit) throws Exception {
    SendEventRequest request = bodies.read(visit.exchange(), SendEventRequest.newBuilder()).build();
    send(visit, runs.events().send(visit.caller(), request));
  }

  private void apply(Visit visit) throws Exception {
    ApplyJobsRequest request = bodies.read(visit.exchange(), ApplyJobsRequest.newBuilder()).build();
    send(visit, Calls.await(jobs.apply(visit.caller(), request)));
  }

  private void plan(Visit visit) throws Exception {
    ApplyJobsRequest request = bodies.read(visit.exchange(), ApplyJobsRequest.newBuilder()).build();
    send(visit, jobs.plan(visit.caller(), request));
  }

  private void list(Visit visit) {
    send(visit, jobs.list(visit.caller(), new Query(visit.exchange().query()).jobs()));
  }

  private void get(Visit visit) {
    int version = new Query(visit.exchange().query()).version();
    GetJobRequest request =
        GetJobRequest.newBuilder().setJob(visit.named()).setVersion(version).build();
    send(visit, jobs.get(visit.caller(), request));
  }

  private void delete(Visit visit) throws Exception {
    DeleteJobRequest request = DeleteJobRequest.newBuilder().setJob(visit.named()).build();
    send(visit, Calls.await(jobs.delete(visit.caller(), request)));
  }

  private void run(Visit visit) throws Exception {
    RunRequest.Builder request = bodies.read(visit.exchange(), RunRequest.newBuilder());
    send(visit, Calls.await(runs.run(visit.caller(), request.setJob(visit.named()).build())));
  }

  private void pause(Visit visit) throws Exception {
    pause(visit, false);
  }

  private void resume(Visit visit) throws Exception {
    pause(visit, true);
  }

  private void pause(Visit visit, boolean resume) throws Exception {
    PauseJobRequest request =
        PauseJobRequest.newBuilder().setJob(visit.named()).setResume(resume).build();
    send(visit, Calls.await(jobs.pause(visit.caller(), request)));
  }

  private void send(Visit visit, Message message) {
    answers.send(visit.exchange(), message);
  }
}
