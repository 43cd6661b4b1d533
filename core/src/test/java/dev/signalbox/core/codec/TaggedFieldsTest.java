package dev.signalbox.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.level.Feature;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TaggedFieldsTest {
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field OLD = FIELDS.field(1, Feature.REFERENCES);
  private static final TaggedFields.Field NEW = FIELDS.field(2, Feature.SQL_OPTIONS);
  private final ByteWriter out = new ByteWriter(16);

  @ParameterizedTest
  @ValueSource(longs = {0, 127, 128, 16_384, -1})
  void aRecordWithoutFieldsKeepsItsBytes(long first) {
    new TaggedFields().write(out);
    assertThat(out.size()).isZero();
    ByteReader in = new ByteReader(out.varint(first).u8(0).toByteArray());
    assertThat(TaggedFields.read(in, FIELDS).get(OLD)).isEmpty();
    assertThat(in.varint()).isEqualTo(first);
  }

  @Test
  void fieldsAreWrittenInTagOrderAndNameTheirFeature() {
    new TaggedFields()
        .put(NEW, value -> value.string("x"))
        .put(OLD, value -> value.u8(7))
        .write(out);
    assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo("80000201010702020178");
    assertThat(out.newestFeature()).contains(Feature.SQL_OPTIONS);
    TaggedFields read = TaggedFields.read(new ByteReader(out.toByteArray()), FIELDS);
    assertThat(read.get(NEW).map(ByteReader::string)).contains("x");
  }

  @Test
  void aNewFieldInsideAnOldOneNamesItsFeature() {
    new TaggedFields()
        .put(OLD, new TaggedFields().put(NEW, value -> value.u8(1))::write)
        .write(out);
    assertThat(out.newestFeature()).contains(Feature.SQL_OPTIONS);
  }

  @Test
  void anUnknownFieldIsNotSkipped() {
    new TaggedFields().put(NEW, value -> value.u8(1)).write(out);
    TaggedFields.Schema older = new TaggedFields.Schema();
    older.field(1, Feature.REFERENCES);
    assertThatThrownBy(() -> TaggedFields.read(new ByteReader(out.toByteArray()), older))
        .hasMessageContaining("tag 2");
  }

  @Test
  void twoFieldsCannotHaveOneTag() {
    assertThatThrownBy(() -> FIELDS.field(1, Feature.REFERENCES))
        .hasMessage("two stored fields have the tag 1; the next unused tag is 3");
  }
}
