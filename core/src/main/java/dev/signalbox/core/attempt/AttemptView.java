package dev.signalbox.core.attempt;

import dev.signalbox.core.access.ValueView;
import dev.signalbox.core.dataset.DatasetView;
import dev.signalbox.core.taskstate.TaskStateView;

/** The part of the state that this package reads. */
public interface AttemptView extends DatasetView, TaskStateView, ValueView {}
