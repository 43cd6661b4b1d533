package dev.signalbox.core.submission;

import dev.signalbox.core.queue.QueueView;
import dev.signalbox.core.request.RequestView;

/** The part of the state that this package reads. */
public interface SubmissionView extends QueueView, RequestView {}
