package dev.signalbox.core.taskstate;

import dev.signalbox.core.queue.QueueView;

/** The part of the state that this package reads. */
public interface TaskStateView extends QueueView {
  TaskStates taskStates();
}
