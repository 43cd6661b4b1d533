package dev.signalbox.core.note;

import dev.signalbox.core.machine.Event;

/** A note was added, or deleted if its text is empty. */
public record NoteChanged(RunNote note) implements Event {}
