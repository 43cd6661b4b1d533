package dev.signalbox.core.auth;

import dev.signalbox.core.setting.Setting;

/** A security setting. */
public interface AuthRecord extends Setting {}
