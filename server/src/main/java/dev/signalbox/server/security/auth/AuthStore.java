package dev.signalbox.server.security.auth;

import dev.signalbox.api.v1.Grant;
import dev.signalbox.core.auth.AuthRecord;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.GroupBinding;
import dev.signalbox.core.auth.Lockout;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Page;
import dev.signalbox.server.service.common.SettingStore;
import dev.signalbox.wire.GrantMessages;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads and changes the replicated security settings. */
public record AuthStore(ReplicatedState replica, Proposals proposals) {
  /** This server's copy of the settings. It is up to date when read by an API handler. */
  public AuthState now() {
    return replica.state().auth();
  }

  /** See {@link SettingStore#update}. */
  public <T extends AuthRecord> Optional<T> update(
      Setting.Kind<T> kind, String key, UnaryOperator<Optional<T>> change) {
    return new SettingStore(replica, proposals).update(kind, key, change);
  }

  /**
   * Like {@link #update}, but rejects a change that leaves no administrator. The owner of a data
   * directory is exempt: it stays an administrator, and may have to revoke every token.
   */
  public <T extends AuthRecord> Optional<T> updateKeepingAdmin(
      Caller caller, Setting.Kind<T> kind, String key, UnaryOperator<Optional<T>> change) {
    return caller.isRevocable()
        ? new SettingStore(replica, proposals).update(kind, key, change, this::keepingAdmin)
        : update(kind, key, change);
  }

  private Command keepingAdmin(ChangeSettings change) {
    Settings settings = replica.state().settings();
    AuthState now = new AuthState(settings);
    AuthState after = now.changed(change.before(), change.after());
    if (Lockout.follows(now, after, System.currentTimeMillis())) {
      throw AuthErrors.conflict(
          "this would lock out the last administrator; first run: signalbox auth token create --name NAME --role 'admin:*'");
    }
    // Otherwise two administrators could remove each other at the same time.
    return replica.levels().active().has(Feature.SETTINGS_VERSIONS)
        ? new Command.IfSettings(settings.version(), change)
        : change;
  }

  /** Lists one kind of record in the order of their keys, each converted to its message. */
  public <T extends AuthRecord, M> Page<M> page(
      Setting.Kind<T> kind, int pageSize, String token, Function<T, M> message) {
    int size = ListQueries.pageSize(pageSize, ListQueries.PAGE_MAX);
    return Page.of(now().after(kind, token), size, Setting::key).map(message);
  }

  /** A group's valid roles. Throws if they are invalid, or the cluster has no authentication. */
  public GroupBinding binding(String group, List<Grant> roles) {
    var _ = authority();
    try {
      if (!GroupBinding.isName(group)) {
        throw new IllegalArgumentException(
            "a group's name has 1 to 256 characters, and no control characters");
      }
      if (roles.isEmpty()) {
        throw new IllegalArgumentException(
            "a group needs a role; to remove all, use: signalbox auth group delete");
      }
      return new GroupBinding(group, GrantMessages.grants(roles));
    } catch (IllegalArgumentException e) {
      throw new ServiceException(ErrorCode.SSO_INVALID, String.valueOf(e.getMessage()));
    }
  }

  /** Throws unless {@code auth init} has run. */
  public Authority authority() {
    return now()
        .authority()
        .orElseThrow(
            () ->
                AuthErrors.conflict(
                    "the cluster has no authentication yet; run: signalbox auth init"));
  }
}
