package dev.signalbox.core.state;

import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.access.ValueDecisions;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.AlertDecisions;
import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.approval.ApprovalDecisions;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.attempt.AttemptReports;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Freshness;
import dev.signalbox.core.dataset.FreshnessAlerts;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.trigger.DatasetDecisions;
import dev.signalbox.core.dataset.trigger.DatasetTriggers;
import dev.signalbox.core.dataset.trigger.KeyBatches;
import dev.signalbox.core.dataset.trigger.RunStarts;
import dev.signalbox.core.failure.ForgetFailures;
import dev.signalbox.core.failure.WorkAlerts;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.ClusterEvent;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.openlineage.LineageCommand;
import dev.signalbox.core.openlineage.LineageDecisions;
import dev.signalbox.core.queue.Drains;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.QueueDecisions;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.RegistryDecisions;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.schedule.BackfillDecisions;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.setting.SettingDecisions;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.submission.RunDecisions;
import dev.signalbox.core.taskstate.ClearJobState;
import dev.signalbox.core.taskstate.SetTaskState;
import dev.signalbox.core.taskstate.TaskStateDecisions;
import dev.signalbox.core.timer.Timer;
import java.util.OptionalLong;

/** Dispatches each command to the package that handles it. */
final class StateMachine {
  /** The most timers that one log entry fires. The next entry fires the rest. */
  private static final int TIMERS_MAX = 1_000;

  private StateMachine() {}

  static Decision decide(State state, Command command) {
    CommandStep step = new CommandStep(state);
    if (command instanceof AttemptCommand.ReportEnded end) {
      return step.settle(decide(step, step.report(end)));
    }
    return step.settle(decide(step, command));
  }

  private static Decision decide(CommandStep step, Command command) {
    State state = step.state();
    return switch (command) {
      case AttemptCommand c -> AttemptReports.decide(step, c);
      case RunCommand c -> RunDecisions.decide(step, c);
      case Command.Forwarded c ->
          state
              .forwarded()
              .once(
                  c,
                  c.unwrapped() instanceof RunCommand.SubmitRun,
                  () -> decide(state, c.command()));
      case Command.IfSettings c ->
          c.version() == state.settings().version()
              ? decide(step, c.command())
              : Step.rejected(Decision.Reason.AUTH_CHANGED, "");
      case ClusterCommand c -> decideForCluster(step, c);
      case QueueCommand c -> QueueDecisions.decide(step, c);
      case RegistryCommand c -> RegistryDecisions.decide(step, c);
      case ScheduleCommand c -> ScheduleDecisions.decide(step, c);
      case ValueCommand c -> ValueDecisions.decide(step, c);
      case AlertCommand c -> AlertDecisions.decide(step, c);
      case LineageCommand c -> LineageDecisions.decide(step, c);
      case ChangeSettings c -> SettingDecisions.change(step, c);
      case ChangeTogether c -> c.decide(step, each -> decide(step, each));
      case AnswerApproval c ->
          ApprovalDecisions.answer(step, c, run -> RunStarts.changes(state, run));
      case SetTaskState c -> TaskStateDecisions.set(step, c);
      case ClearJobState c -> TaskStateDecisions.clear(step, c);
      case ChangeNote c -> state.notes().decide(step, c.note());
      case ChangeDatasets c -> {
        if (c.request() instanceof DatasetRequest.Dismiss dismiss) {
          new FailureDecisions(step).dismissed(dismiss.run());
        }
        yield DatasetDecisions.decide(step, c.request());
      }
      case ForgetFailures c -> {
        new FailureDecisions(step).expired(c.runs());
        yield step.accepted();
      }
      default -> throw new IllegalArgumentException("no feature decides " + command);
    };
  }

  private static Decision decideForCluster(CommandStep step, ClusterCommand command) {
    switch (command) {
      case ClusterCommand.PassTime _ -> passTime(step);
      case ClusterCommand.SetClock(long aheadMs) -> setClock(step, aheadMs);
      case ClusterCommand.RaiseLevel(FeatureLevel level) -> {
        if (step.state().level().isBelow(level)) {
          step.emit(new ClusterEvent.LevelRaised(level));
        }
      }
    }
    return step.accepted();
  }

  /** Small corrections do not alert, so that they do not repeat the alert of a large one. */
  private static void setClock(CommandStep step, long aheadMs) {
    State state = step.state();
    boolean setBack = state.aheadMs() - aheadMs > Schedule.LATE_MS;
    step.emit(new ClusterEvent.ClockSet(aheadMs));
    if (setBack && state.scheduleRules().reportsRepeatedTimes()) {
      for (Plan plan : state.plans().all()) {
        plan.ranEarly(state.clockMs())
            .map(text -> text + ": " + plan.backfillOfEarly(state.clockMs()))
            .ifPresent(text -> FreshnessAlerts.alert(step, AlertEvent.BLOCKED, plan.job(), text));
      }
    }
  }

  private static void passTime(CommandStep step) {
    RunIndexes indexes = step.state().indexes();
    for (Timer timer : indexes.due(step.state().clockMs(), TIMERS_MAX)) {
      // An earlier timer may have ended the run, or stopped the attempt.
      if (indexes.timers().contains(timer)) {
        timer.fire(step);
      }
    }
    Drains.passTime(step);
    ScheduleDecisions.passTicks(step);
    BackfillDecisions.passTicks(step);
    FreshnessAlerts.passTime(step);
    KeyBatches.passTime(step);
    new Leftovers(step).passTime();
    step.checkTriggers();
    WorkAlerts.remind(step);
    AlertDecisions.close(step);
    Requests.expire(step);
  }

  /** When a timer, schedule, backfill or alert is next due, on the clock of log timestamps. */
  static OptionalLong nextDueMs(State state) {
    if (!state.datasets().deferred().isEmpty()
        || DatasetTriggers.anyDue(state)
        || state.backfills().live().stream()
            .anyMatch(each -> BackfillDecisions.mayContinue(state, each))) {
      return OptionalLong.of(state.timeMs());
    }
    long first =
        Math.min(
            state.indexes().timers().isEmpty()
                ? Long.MAX_VALUE
                : state.indexes().timers().first().timeMs(),
            state
                .plans()
                .nextDueMs(plan -> ScheduleDecisions.heldUntilMs(state, plan))
                .orElse(Long.MAX_VALUE));
    first =
        Math.min(first, state.datasets().nextStale().map(Freshness::dueMs).orElse(Long.MAX_VALUE));
    first = Math.min(first, state.datasets().nextWake().map(Inbox::wakeMs).orElse(Long.MAX_VALUE));
    long due =
        Math.min(
            first == Long.MAX_VALUE ? first : first - state.aheadMs(), state.alerts().nextDueMs());
    due = Math.min(due, state.readyQueues().policy().nextDeadlineMs());
    due = Math.min(due, state.datasets().nextExpiryMs());
    return due == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(due);
  }
}
