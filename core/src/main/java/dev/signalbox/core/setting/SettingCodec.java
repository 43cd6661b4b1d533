package dev.signalbox.core.setting;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stored form of settings: the tag of a record's kind, and then its own bytes. */
public final class SettingCodec {
  private final Map<Integer, Setting.Kind<?>> kinds;

  /** Throws if two kinds have the same tag. */
  public SettingCodec(Setting.Kind<?>... all) {
    kinds = Stream.of(all).collect(Collectors.toUnmodifiableMap(Setting.Kind::tag, kind -> kind));
  }

  public static void write(List<Setting> records, ByteWriter out) {
    out.uses(Feature.AUTH).varint(records.size());
    records.forEach(each -> each.write(out.u8(each.kind().tag())));
  }

  public List<Setting> read(ByteReader in) {
    List<Setting> records = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      int tag = in.u8();
      Setting.Kind<?> kind = kinds.get(tag);
      if (kind == null) {
        throw new MalformedException("a setting of kind " + tag);
      }
      records.add(kind.read().apply(in));
    }
    return records;
  }
}
