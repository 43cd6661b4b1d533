package dev.signalbox.worker.session;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.worker.background.Uncaught;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Sends a report again until the state machine has decided it, or it is no longer needed. */
record RepeatedReports(Reports reports, WorkerContext.Later later, long pauseMs) {
  void send(Command report, BooleanSupplier needed, Consumer<Decision> decided) {
    if (!needed.getAsBoolean()) {
      return;
    }
    Uncaught.watch(
        reports
            .report(report)
            .whenComplete(
                (decision, failure) -> {
                  if (failure == null) {
                    decided.accept(decision);
                  } else {
                    later.run(() -> send(report, needed, decided), pauseMs);
                  }
                }));
  }
}
