package dev.signalbox.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.setting.SettingCodec;
import dev.signalbox.core.state.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NarrowRoleTest {
  private static final Grants VIEWER = Grants.of(Role.VIEWER, Grants.EVERY);
  private static final Grants BOTH = VIEWER.plus(Grants.of(NarrowRole.BACKUP));

  @Test
  void aNarrowRoleAddsToTheOthers() {
    assertThat(BOTH.text()).isEqualTo("viewer in all namespaces, backup");
    assertThat(VIEWER.includes(BOTH)).isFalse();
    assertThat(VIEWER.allows(NarrowRole.METRICS)).isTrue();
    assertThat(Grants.ALL.includes(BOTH)).isTrue();
  }

  @Test
  void onlyRecordsThatUseTheNewSettingsNeedTheirLevel() {
    assertStored(new GroupBinding("ops", VIEWER), Feature.AUTH);
    assertStored(new GroupBinding("ops", BOTH), Feature.NARROW_ROLES);
    assertStored(new AuditSettings(5, false), Feature.AUTH);
    assertStored(new AuditSettings(5, true), Feature.NARROW_ROLES);
  }

  private static void assertStored(AuthRecord record, Feature needed) {
    ByteWriter out = new ByteWriter(16);
    SettingCodec.write(List.of(record), out);
    assertThat(out.newestFeature()).contains(needed);
    assertThat(Entry.SETTINGS.read(new ByteReader(out.toByteArray()))).containsExactly(record);
  }
}
