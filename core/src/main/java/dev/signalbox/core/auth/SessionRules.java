package dev.signalbox.core.auth;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Limits what the cluster stores of single sign-on sessions. */
public final class SessionRules {
  /**
   * The prefix of an SSO user's caller name. Token names cannot contain a colon, so an SSO user
   * cannot impersonate an API token or a server's owner.
   */
  public static final String NAME_PREFIX = "sso:";

  /** The most active sessions per user. */
  public static final int ACTIVE_MAX = 20;

  /** The most ended sessions per user, kept only so that a rejection can name the cause. */
  public static final int ENDED_MAX = 3;

  static final int UNBOUND_GROUPS_MAX = 32;

  private SessionRules() {}

  /**
   * The groups to store in a session: all that have a role, and a limited number of others, in case
   * they are granted a role during the session.
   */
  public static List<String> groupsToStore(List<String> groups, AuthState state) {
    List<String> valid = groups.stream().filter(GroupBinding::isName).distinct().sorted().toList();
    return Stream.concat(
            valid.stream().filter(group -> state.get(GroupBinding.KIND, group).isPresent()),
            valid.stream()
                .filter(group -> state.get(GroupBinding.KIND, group).isEmpty())
                .limit(UNBOUND_GROUPS_MAX))
        .toList();
  }

  /**
   * The entries of an approval's {@code by} list that match the holder. An API token matches none,
   * because its creator can choose any name.
   */
  public static List<String> approverEntries(ApiToken.Holder holder) {
    if (holder.use() != ApiToken.Use.SESSION) {
      return List.of();
    }
    return Stream.concat(
            Stream.of("user:" + holder.name().substring(NAME_PREFIX.length())),
            holder.groups().stream().map(group -> "group:" + group))
        .toList();
  }

  /** A user's oldest active sessions, which must be revoked to make room for one more. */
  public static List<ApiToken> toRevoke(String name, AuthState state, long nowMs) {
    return sessions(name, state)
        .filter(token -> isActive(token, state, nowMs))
        .skip(ACTIVE_MAX - 1)
        .toList();
  }

  /** A user's oldest ended sessions, which are to be deleted. */
  public static List<ApiToken> toDelete(String name, AuthState state, long nowMs) {
    return sessions(name, state)
        .filter(token -> !isActive(token, state, nowMs))
        .skip(ENDED_MAX)
        .toList();
  }

  private static boolean isActive(ApiToken token, AuthState state, long nowMs) {
    return token.revokedMs() == 0 && !token.expiredAt(nowMs) && !token.lostProvider(state);
  }

  /** Returns the user's sessions, newest first. */
  private static Stream<ApiToken> sessions(String name, AuthState state) {
    return state
        .all(ApiToken.KIND)
        .filter(token -> token.holder().use() == ApiToken.Use.SESSION)
        .filter(token -> token.holder().name().equals(name))
        .sorted(Comparator.comparingLong(ApiToken::createdMs).reversed());
  }
}
