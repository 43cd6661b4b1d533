package dev.signalbox.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.setting.Setting;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockoutTest {
  private static final GroupBinding ADMINS = new GroupBinding("admins", Grants.ALL);
  private static final GroupBinding MISSPELLED = new GroupBinding("admns", Grants.ALL);

  private static ApiToken token(ApiToken.Use use, Grants grants, long expiresMs) {
    var holder = new ApiToken.Holder(use, "ann", grants, List.of());
    return new ApiToken(use.text(), "hash", holder, "ann", 1, expiresMs, 0);
  }

  private static boolean locksOut(List<Setting> present, List<Setting> added) {
    AuthState before = AuthState.NONE.changed(List.of(), present);
    return Lockout.follows(before, before.changed(List.of(ADMINS), added), 100);
  }

  @Test
  void theLastAdminGroupStaysUnlessAValidTokenHasTheRole() {
    assertThat(locksOut(List.of(ADMINS), List.of())).isTrue();
    assertThat(locksOut(List.of(ADMINS), List.of(MISSPELLED)))
        .as("nobody is known to be locked out")
        .isFalse();
    assertThat(locksOut(List.of(ADMINS, token(ApiToken.Use.API, Grants.ALL, 0)), List.of()))
        .isFalse();
    assertThat(locksOut(List.of(ADMINS, token(ApiToken.Use.API, Grants.ALL, 50)), List.of()))
        .isTrue();
    assertThat(
            locksOut(
                List.of(ADMINS, token(ApiToken.Use.API, Grants.of(Role.ADMIN, "a"), 0)), List.of()))
        .isTrue();
  }
}
