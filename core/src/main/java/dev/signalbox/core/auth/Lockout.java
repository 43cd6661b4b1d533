package dev.signalbox.core.auth;

/**
 * Decides whether a change of tokens, groups or the provider leaves the cluster without an
 * administrator.
 */
public final class Lockout {
  private Lockout() {}

  /**
   * The members of a group are unknown until they log in. So the last admin's session must keep the
   * role, which catches a misspelled group, and so must the last group unless a token has it.
   */
  public static boolean follows(AuthState before, AuthState after, long nowMs) {
    return !hasAdmin(after, nowMs)
        && (hasAdmin(before, nowMs) || (hasAdminGroup(before) && !hasAdminGroup(after)));
  }

  private static boolean hasAdmin(AuthState state, long nowMs) {
    return state
        .all(ApiToken.KIND)
        .filter(token -> token.revokedMs() == 0 && !token.expiredAt(nowMs))
        .filter(
            token ->
                token.holder().use() == ApiToken.Use.API
                    || token.holder().use() == ApiToken.Use.SESSION)
        .anyMatch(token -> token.grants(state).allowsEverywhere(Role.ADMIN));
  }

  private static boolean hasAdminGroup(AuthState state) {
    return state
        .all(GroupBinding.KIND)
        .anyMatch(group -> group.grants().allowsEverywhere(Role.ADMIN));
  }
}
