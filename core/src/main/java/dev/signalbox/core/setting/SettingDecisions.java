package dev.signalbox.core.setting;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.machine.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

public final class SettingDecisions {
  private SettingDecisions() {}

  public static Decision change(Step<? extends SettingView> step, ChangeSettings command) {
    Settings now = step.state().settings();
    for (Setting expected : command.before()) {
      if (now.get(expected.kind(), expected.key()).filter(expected::equals).isEmpty()) {
        return Step.rejected(Reason.AUTH_CHANGED, expected.key());
      }
    }
    List<Setting> removed = new ArrayList<>(command.before());
    now.all().stream()
        .filter(each -> each.obsoleteMs() <= step.state().clockMs())
        .forEach(removed::add);
    Settings rest = now.changed(removed, List.of());
    for (Setting added : command.after()) {
      if (rest.get(added.kind(), added.key()).isPresent()) {
        return Step.rejected(Reason.AUTH_CHANGED, added.key());
      }
      StateBudget budget = step.state().budget();
      long own =
          step.state().rules().limits().ownShare(budget.count(added.owner(), StateKind.TOKENS));
      if (StateBudget.exceedsShared(own, rest.count(added.kind()) + 1L, Settings.RECORDS_MAX)) {
        return Step.rejected(Reason.TOO_MANY_AUTH_RECORDS, Integer.toString(Settings.RECORDS_MAX));
      }
      // A new API token counts against its namespace's memory budget. Check it against the more
      // lenient PROGRESS limit, because users of a full namespace need a token to clean it up.
      boolean adds = !added.owner().isEmpty() && now.get(added.kind(), added.key()).isEmpty();
      Optional<String> full =
          budget.rejection(
              added.owner() + "/", adds ? Settings.RECORD_BYTES : 0, StateBudget.Purpose.PROGRESS);
      if (full.isPresent()) {
        return Step.rejected(Reason.CODED, full.get());
      }
    }
    step.emit(new SettingsChanged(removed, command.after()));
    return step.accepted();
  }
}
