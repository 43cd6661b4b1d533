package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.FormerInputs;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.ArrayList;
import java.util.List;

/** Keeps a job's {@link FormerInputs}, and marks its runs when it gets such an input back. */
public final class InputChanges {
  private InputChanges() {}

  /** Call it after the job's other records have followed its change, rename or deletion. */
  public static void changed(Step<? extends TriggerView> step, String name, JobRegistry before) {
    TriggerView state = step.state();
    Datasets datasets = state.datasets();
    FormerInputs stored = datasets.formerInputs(name).orElse(null);
    RegisteredJob job = state.jobs().get(name).orElse(null);
    RegisteredJob old =
        before
            .get(job == null || before.get(name).isPresent() ? name : job.metadata().renamedFrom())
            .orElse(null);
    List<FormerInputs.Input> lost = new ArrayList<>();
    List<String> earlier = old == null ? List.of() : state.lineage(before).inputsOf(old.name());
    boolean tracked =
        state.recordingRules().tracksFormerInputs()
            && (datasets.parts().runs(name).findAny().isPresent()
                || (!earlier.isEmpty() && !state.runsOf(name).isEmpty()));
    if (tracked) {
      List<String> inputs = state.lineage().inputsOf(name);
      for (FormerInputs.Input input :
          stored == null ? List.<FormerInputs.Input>of() : stored.inputs()) {
        if (inputs.contains(input.dataset())) {
          outdate(step, name, input);
        } else {
          lost.add(input);
        }
      }
      earlier.stream()
          .filter(dataset -> !inputs.contains(dataset))
          .map(dataset -> new FormerInputs.Input(dataset, datasets.nextNumber(dataset) - 1))
          .forEach(lost::add);
    }
    RegisteredJob last = job == null ? old : job;
    if (tracked && last != null && (job == null || !lost.isEmpty())) {
      DatasetsChanged.store(step, new FormerInputs(name, last.keys().param(), lost));
    } else if (stored != null) {
      DatasetsChanged.remove(step, stored);
    }
  }

  private static void outdate(
      Step<? extends TriggerView> step, String job, FormerInputs.Input input) {
    KeyBatches.apply(
        step,
        new DeferredKeys(
            DeferredKeys.Kind.OUTDATE,
            job,
            Pending.empty(input.dataset(), null),
            input.version() + 1,
            step.state().datasets().parts().runs(job).map(Parts::key).toList()));
  }
}
