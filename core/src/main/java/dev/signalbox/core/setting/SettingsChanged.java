package dev.signalbox.core.setting;

import dev.signalbox.core.machine.Event;
import java.util.List;

/** Settings were removed, and then others were added. */
public record SettingsChanged(List<Setting> removed, List<Setting> added) implements Event {}
