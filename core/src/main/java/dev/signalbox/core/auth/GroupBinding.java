package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;
import java.util.List;

/** The roles of all members of one of the identity provider's groups. */
public record GroupBinding(String group, Grants grants) implements AuthRecord {
  public static final Kind<GroupBinding> KIND =
      new Kind<>(6, GroupBinding.class, in -> new GroupBinding(in.string(), Grants.read(in)));

  public static final int NAME_CHARS_MAX = 256;

  public static boolean isName(String text) {
    return !text.isBlank()
        && text.length() <= NAME_CHARS_MAX
        && text.chars().noneMatch(Character::isISOControl);
  }

  /** The roles of a member of these groups. Runs on every API call of an SSO session. */
  public static Grants grantsOf(List<String> groups, AuthState state) {
    Grants all = Grants.NONE;
    for (String group : groups) {
      GroupBinding binding = state.get(KIND, group).orElse(null);
      if (binding != null) {
        all = all.isEmpty() ? binding.grants : all.plus(binding.grants);
      }
    }
    return all;
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return group;
  }

  @Override
  public void write(ByteWriter out) {
    grants.write(out.string(group));
  }
}
