package dev.signalbox.server.service.dataset;

import dev.signalbox.api.v1.DatasetDay;
import dev.signalbox.api.v1.DatasetInfo;
import dev.signalbox.api.v1.DatasetObservation;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.Profile;
import dev.signalbox.core.dataset.query.DatasetCalendar;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.report.Observation;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.time.LocalDate;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds a dataset's description, columns, check results and calendar to its message. */
record DatasetDetails(Caller caller, DatasetFacts facts) {
  private static final int KEYS_MAX = 20;
  private static final int KEY_DAYS = 14;

  void addTo(DatasetInfo.Builder info, String key) {
    String name = info.getName();
    facts.datasets().profile(name).ifPresent(profile -> add(profile, info));
    declaredDescription(name).ifPresent(info::setDescription);
    info.setKeyCount((int) facts.datasets().parts().keys(name).count());
    var calendar = new DatasetCalendar(facts, name);
    var days = calendar.days(key);
    days.forEach((date, day) -> info.addCalendar(message(date, day)));
    info.addAllNotes(calendar.notes(key, days, each -> Roles.sees(caller, each)));
    if (!key.isEmpty() && !calendar.hasProblem(key, days.values())) {
      info.clearProblem();
    }
    if (key.isEmpty()) {
      for (var row : calendar.rows(KEYS_MAX, KEY_DAYS)) {
        info.addKeysBuilder()
            .setKey(row.key())
            .addAllDays(row.days().stream().map(Enum::name).toList());
      }
    }
  }

  private static DatasetDay message(LocalDate date, DatasetCalendar.Day day) {
    var message =
        DatasetDay.newBuilder()
            .setDate(date.toString())
            .setState(day.status().name())
            .setWindowStart(day.window().start())
            .setWindowEnd(day.window().end());
    Part part = day.part();
    if (part != null && day.status() != PartStates.Status.FAILED) {
      message.setVersion(part.version());
    }
    message.setRun(day.run() == 0 ? "" : new RunId(day.run()).toString());
    return message.build();
  }

  private Optional<String> declaredDescription(String name) {
    Lineage lineage = facts.lineage();
    return lineage.jobsOf(name, DatasetEdge.Kind.PRODUCES).stream()
        .flatMap(job -> lineage.jobs().get(job).stream())
        .flatMap(job -> job.spec().allTasks().stream())
        .flatMap(
            task ->
                Stream.ofNullable(
                    task.get(TaskOption.DESCRIPTIONS).get(name.substring(name.indexOf('/') + 1))))
        .findFirst();
  }

  private void add(Profile profile, DatasetInfo.Builder info) {
    info.setDescription(profile.schema().description());
    profile
        .schema()
        .columns()
        .forEach(column -> info.addColumnsBuilder().setName(column.name()).setType(column.type()));
    for (Profile.Entry entry : profile.history().reversed()) {
      DatasetObservation.Builder message =
          info.addObservationsBuilder().setTime(RunMessages.time(entry.timeMs()));
      Observation observed = entry.observed();
      if (Roles.sees(caller, entry.job())) {
        message.setRun(new RunId(entry.run()).toString());
      }
      Optional.ofNullable(entry.window())
          .ifPresent(window -> message.setWindowStart(window.start()).setWindowEnd(window.end()));
      if (observed.build().durationMs() >= 0) {
        message.setDurationMs(observed.build().durationMs());
      }
      if (observed.rows() >= 0) {
        message.setRows(observed.rows());
      }
      if (observed.rowsWritten() >= 0) {
        message.setRowsWritten(observed.rowsWritten());
      }
      observed
          .checks()
          .forEach(
              check ->
                  message
                      .addChecksBuilder()
                      .setName(check.name())
                      .setState(check.status().name())
                      .setMessage(check.message()));
    }
  }
}
