package dev.signalbox.core.auth;

import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.Settings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The security settings among all {@link Settings}. Immutable, so any thread may read them. */
public final class AuthState {
  public static final AuthState NONE = new AuthState(Settings.NONE);

  private final Settings settings;

  public AuthState(Settings settings) {
    this.settings = settings;
  }

  /** Removes records, and then adds or replaces others. */
  public AuthState changed(List<Setting> removed, List<Setting> added) {
    return new AuthState(settings.changed(removed, added));
  }

  public <T extends AuthRecord> Optional<T> get(Setting.Kind<T> kind, String key) {
    return settings.get(kind, key);
  }

  /** Returns all records of a kind, sorted by key. */
  public <T extends AuthRecord> Stream<T> all(Setting.Kind<T> kind) {
    return settings.all(kind);
  }

  /** The records whose keys follow this one, sorted by key. */
  public <T extends AuthRecord> Stream<T> after(Setting.Kind<T> kind, String key) {
    return settings.after(kind, key);
  }

  public int count(Setting.Kind<? extends AuthRecord> kind) {
    return settings.count(kind);
  }

  /** The cluster's CA; empty until {@code auth init}. */
  public Optional<Authority> authority() {
    return get(Authority.KIND, "");
  }

  /** Whether every call needs credentials. */
  public boolean enforced() {
    return authority().filter(Authority::enforced).isPresent();
  }
}
