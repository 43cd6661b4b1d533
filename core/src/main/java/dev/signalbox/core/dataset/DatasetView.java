package dev.signalbox.core.dataset;

import dev.signalbox.core.alert.AlertView;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.ScheduleView;
import dev.signalbox.core.schedule.Tick;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The part of the state that this package reads. */
public interface DatasetView extends ScheduleView, AlertView {
  Datasets datasets();

  /** The tasks whose live attempts wait for the dataset. */
  List<TaskRef> waitingFor(String dataset);

  default Lineage lineage() {
    return datasets().lineage(jobs());
  }

  @Override
  default Collection<String> sourcesOf(List<String> datasets) {
    return lineage().sourcesOf(datasets);
  }

  @Override
  default Optional<String> datasetWork(RegisteredJob job, Tick tick) {
    return DatasetWaits.inProgress(this, job, tick);
  }

  @Override
  default Optional<String> tooEarly(String dataset, Tick tick) {
    return DatasetWaits.tooEarly(this, dataset, tick);
  }
}
