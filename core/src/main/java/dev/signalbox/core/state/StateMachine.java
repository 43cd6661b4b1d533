package dev.signalbox.core.state;

/** What a command does in every state: each family of commands has its own class. */
final class StateMachine {
  private StateMachine() {}

  static Decision decide(State state, Command command) {
    Step step = new Step(state);
    return step.settle(decide(step, command));
  }

  private static Decision decide(Step step, Command command) {
    State state = step.state;
    return switch (command) {
      case Command.Forwarded c -> state.forwarded().once(c, () -> decide(state, c.command()));
      case Command.SubmitRun c -> ClientCommands.submit(step, c.submission());
      case Command.CancelRun c -> ClientCommands.cancel(step, c);
      case Command.MarkTask c -> ClientCommands.mark(step, c);
      case Command.ReportChildren c -> WorkerCommands.children(step, c);
      case Command.ReportWaiting c -> WorkerCommands.waiting(step, c.key(), c.why());
      case Command.ReportStarted c -> WorkerCommands.started(step, c.key(), c.startedMs());
      case Command.ReportEnded c -> WorkerCommands.ended(step, c);
      case Command.RegisterWorker c -> WorkerCommands.register(step, c);
      case Command.ReportCapabilities c -> WorkerCommands.capabilities(step, c);
      case Command.ExpireOutput c -> LeaderCommands.expireOutput(step, c.expiry());
      case Command.LoseWorker c -> WorkerCommands.lose(step, c);
      case Command.DrainWorker c -> WorkerCommands.drain(step, c);
      case Command.SetLease c -> WorkerCommands.setLease(step, c.leaseMs());
      case Command.ReportServer c -> AlertCommands.server(step, c);
      case Command.AssignAttempt c -> LeaderCommands.assign(step, c);
      case Command.FillSlots c -> LeaderCommands.fillSlots(step, c.workers());
      case Command.FillSlotsExcept c -> LeaderCommands.fillSlotsExcept(step, c.excluded());
      case Command.PassTime c -> LeaderCommands.passTime(step);
      case Command.SetClock c -> LeaderCommands.setClock(step, c.aheadMs());
      case Command.RaiseLevel c -> LeaderCommands.raiseLevel(step, c.level());
      case Command.ChangeJobs c -> JobCommands.change(step, c);
      case Command.PlanTicks c -> ScheduleCommands.plan(step, c);
      case Command.SetTimeZone c -> ScheduleCommands.setZone(step, c.zone());
      case Command.BeginBackfill c -> BackfillCommands.begin(step, c.order());
      case Command.ControlBackfill c -> BackfillCommands.control(step, c.backfill(), c.action());
      case Command.PauseJob c -> JobCommands.pause(step, c);
      case Command.ShareValue c -> ValueCommands.share(step, c);
      case Command.ReencryptValue c -> ValueCommands.reencrypt(step, c);
      case Command.ChangeAuth c -> AuthCommands.change(step, c);
      case Command.ConfigureAlerts c -> AlertCommands.configure(step, c.channels());
      case Command.AlertTried c -> AlertCommands.tried(step, c);
      case Command.ConfigureEngines c -> QueueCommands.configure(step, c.engines());
      case Command.ConfigureQueue c -> QueueCommands.configure(step, c.name(), c.concurrency());
      case Command.WeighNamespace c -> QueueCommands.weigh(step, c.name(), c.weight());
      case Command.SetPool c -> QueueCommands.setPool(step, c);
      case Command.AnswerApproval c -> ApprovalCommands.answer(step, c);
      case Command.SetTaskState c -> TaskStateCommands.set(step, c);
      case Command.ChangeNote c -> state.notes().decide(step, c.note());
      case Command.ChangeDatasets c -> DatasetCommands.decide(step, c.request());
      case Command.EnableLineage c -> OpenLineageCommands.enable(step, c.enabled());
      case Command.LineageSent c -> OpenLineageCommands.sent(step, c);
      case Command.SetQueue c -> QueueCommands.set(step, c.name(), c.concurrency());
    };
  }
}
