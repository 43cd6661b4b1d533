package dev.signalbox.core.setting;

import dev.signalbox.core.machine.StateView;

/** The part of the state that this package reads. */
public interface SettingView extends StateView {
  /** Safe to read from any thread. */
  Settings settings();
}
