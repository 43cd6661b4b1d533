package dev.signalbox.core.state;

import dev.signalbox.core.auth.AuthRecord;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.state.Decision.Reason;
import java.util.ArrayList;
import java.util.List;

/** Changes of the security settings. */
final class AuthCommands {
  private AuthCommands() {}

  static Decision change(Step step, Command.ChangeAuth command) {
    AuthState now = step.state.auth();
    for (AuthRecord expected : command.before()) {
      if (now.get(expected.kind(), expected.key()).filter(expected::equals).isEmpty()) {
        return Step.rejected(Reason.AUTH_CHANGED, expected.key());
      }
    }
    List<AuthRecord> removed = new ArrayList<>(command.before());
    now.all().stream()
        .filter(each -> each.obsoleteMs() <= step.state.clockMs())
        .forEach(removed::add);
    AuthState rest = now.changed(removed, List.of());
    for (AuthRecord added : command.after()) {
      if (rest.get(added.kind(), added.key()).isPresent()) {
        return Step.rejected(Reason.AUTH_CHANGED, added.key());
      }
      if (rest.count(added.kind()) >= AuthState.RECORDS_MAX) {
        return Step.rejected(Reason.TOO_MANY_AUTH_RECORDS, Integer.toString(AuthState.RECORDS_MAX));
      }
    }
    step.emit(new Event.AuthChanged(removed, command.after()));
    return step.accepted();
  }
}
