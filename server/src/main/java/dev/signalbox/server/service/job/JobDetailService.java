package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.DiffJobRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.JobDiff;
import dev.signalbox.api.v1.JobFileSchema;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.PreviewScheduleRequest;
import dev.signalbox.api.v1.SchedulePreview;
import dev.signalbox.api.v1.TaskGraph;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.files.Archives;
import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.JobSchema;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.file.FileService;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes a registered job's graph, versions and schedule, and the data sources for jobs. */
public record JobDetailService(JobService jobs) {
  private static final int TICKS_DEFAULT = 10;
  private static final int TICKS_MAX = 100;

  public void register(OperationTable table) {
    table.blocking(JobServiceGrpc.getGetGraphMethod(), this::graph);
    table.blocking(JobServiceGrpc.getDiffMethod(), this::diff);
    table.blocking(JobServiceGrpc.getPreviewScheduleMethod(), this::previewSchedule);
    table.pooled(
        JobServiceGrpc.getListUpcomingMethod(),
        (caller, request, checkpoint) ->
            jobs.replica()
                .read(state -> new UpcomingTimes(state, System.currentTimeMillis()))
                .list(caller, request, checkpoint));
    table.blocking(
        JobServiceGrpc.getGetSchemaMethod(),
        (_, _) -> JobFileSchema.newBuilder().setText(JobSchema.text()).build());
  }

  TaskGraph graph(Caller caller, GetJobRequest request) {
    RegisteredJob job = jobs.registered(caller, Role.VIEWER, request.getJob());
    JobVersion version = JobService.version(job, request.getVersion());
    return TaskGraphs.of(
        version.number() == job.latest().number() ? job.spec() : parse(job.name(), version));
  }

  /** Parses an earlier version again, because only its document is stored. */
  private JobSpec parse(String name, JobVersion version) {
    AssetSource.Rest large =
        version
            .assets()
            .archive()
            .map(
                archive ->
                    new AssetSource.Rest(
                        Map.of(),
                        FileService.rejecting(() -> Archives.list(jobs.rules().blobs(), archive)),
                        Optional.of(archive)))
            .orElse(AssetSource.Rest.NONE);
    var defaults =
        new JobFile.Defaults(
            name, version.directory(), AssetSource.of(version.assets().files(), large));
    return switch (JobFile.parse(version.text().getBytes(StandardCharsets.UTF_8), defaults)) {
      case Good good -> good.spec();
      case Bad bad -> throw ApiErrors.badDocument(name, bad.problems());
    };
  }

  JobDiff diff(Caller caller, DiffJobRequest request) {
    RegisteredJob job = jobs.registered(caller, Role.VIEWER, request.getJob());
    JobVersion to = JobService.version(job, request.getTo());
    int from = request.getFrom() == 0 ? to.number() - 1 : request.getFrom();
    Diffs.Definition before =
        from == 0
            ? new Diffs.Definition("", Assets.NONE)
            : definition(JobService.version(job, from));
    return JobDiff.newBuilder().addAllLines(Diffs.of(before, definition(to))).build();
  }

  private static Diffs.Definition definition(JobVersion version) {
    return new Diffs.Definition(version.text(), version.assets());
  }

  SchedulePreview previewSchedule(Caller caller, PreviewScheduleRequest request) {
    int count = ListQueries.count("count", request.getCount(), TICKS_DEFAULT, TICKS_MAX);
    RegisteredJob job = jobs.registered(caller, Role.VIEWER, request.getJob());
    SchedulePreview.Builder preview = SchedulePreview.newBuilder();
    if (!job.schedule().isNone()) {
      preview.setTimeZone(job.schedule().timezone());
      long nowMs = System.currentTimeMillis();
      // After a change of the schedule, the planned times continue from the last window.
      List<Tick> planned =
          jobs.replica().read(state -> state.plans().get(job.name())).stream()
              .flatMap(plan -> plan.ticks().stream())
              .filter(tick -> tick.timeMs() > nowMs)
              .toList();
      long lastMs = planned.isEmpty() ? nowMs : planned.getLast().timeMs();
      Stream.concat(
              planned.stream(),
              new ScheduleTimes(job.schedule()).after(lastMs, count).ticks().stream())
          .limit(count)
          .forEach(tick -> preview.addTicks(BackfillService.message(tick)));
    } else if (TriggerWindows.applyTo(job.schedule())) {
      preview.setTimeZone(new TriggerTimes(jobs.replica().state(), job).zone().getId());
    }
    return preview.build();
  }
}
