package dev.signalbox.arrow;

import com.google.flatbuffers.FlatBufferBuilder;
import dev.signalbox.api.v1.Column;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.ColumnView;
import dev.signalbox.rows.output.TypeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.Endianness;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.KeyValue;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;

/** Encodes the FlatBuffers headers of Arrow IPC messages. */
final class Metadata {
  /** The field metadata key for the database's own name of the column type. */
  static final String TYPE_KEY = "signalbox.type";

  private static final String LOGICAL_TYPE_KEY = "signalbox.logical_type";
  private static final String ELEMENT = "item";

  private final FlatBufferBuilder builder = new FlatBufferBuilder();

  ByteBuffer schema(List<Column> columns, List<ColumnType> types) {
    builder.clear();
    int[] fields = new int[columns.size()];
    for (int i = 0; i < fields.length; i++) {
      int[] pairs = {
        pair(TYPE_KEY, columns.get(i).getType()), pair(LOGICAL_TYPE_KEY, types.get(i).toString())
      };
      int pairsAt = Field.createCustomMetadataVector(builder, pairs);
      fields[i] = field(columns.get(i).getName(), types.get(i), pairsAt);
    }
    int fieldsAt = Schema.createFieldsVector(builder, fields);
    Schema.startSchema(builder);
    Schema.addEndianness(builder, Endianness.Little);
    Schema.addFields(builder, fieldsAt);
    return message(MessageHeader.Schema, Schema.endSchema(builder), 0);
  }

  private int pair(String key, String value) {
    return KeyValue.createKeyValue(builder, builder.createString(key), builder.createString(value));
  }

  private int field(String name, ColumnType logical, int pairsAt) {
    ArrowType type = ArrowType.of(logical);
    int[] children =
        logical.id() == TypeId.LIST ? new int[] {field(ELEMENT, logical.element(), 0)} : new int[0];
    int childrenAt = Field.createChildrenVector(builder, children);
    int nameAt = builder.createString(name);
    int typeAt = type.table().applyAsInt(builder);
    Field.startField(builder);
    Field.addName(builder, nameAt);
    Field.addNullable(builder, true);
    Field.addTypeType(builder, type.tag());
    Field.addType(builder, typeAt);
    Field.addChildren(builder, childrenAt);
    if (pairsAt != 0) {
      Field.addCustomMetadata(builder, pairsAt);
    }
    return Field.endField(builder);
  }

  ByteBuffer recordBatch(int rows, List<ColumnView> nodes, List<ByteBuffer> buffers) {
    builder.clear();
    RecordBatch.startNodesVector(builder, nodes.size());
    // FlatBuffers vectors are written back to front.
    for (ColumnView node : nodes.reversed()) {
      FieldNode.createFieldNode(builder, node.length(), node.nulls());
    }
    int nodesAt = builder.endVector();
    List<Long> offsets = new ArrayList<>();
    long bodyBytes = 0;
    for (ByteBuffer buffer : buffers) {
      offsets.add(bodyBytes);
      bodyBytes += padded(buffer.limit());
    }
    RecordBatch.startBuffersVector(builder, buffers.size());
    for (int i = buffers.size() - 1; i >= 0; i--) {
      Buffer.createBuffer(builder, offsets.get(i), buffers.get(i).limit());
    }
    int buffersAt = builder.endVector();
    RecordBatch.startRecordBatch(builder);
    RecordBatch.addLength(builder, rows);
    RecordBatch.addNodes(builder, nodesAt);
    RecordBatch.addBuffers(builder, buffersAt);
    return message(MessageHeader.RecordBatch, RecordBatch.endRecordBatch(builder), bodyBytes);
  }

  private ByteBuffer message(byte type, int headerAt, long bodyBytes) {
    Message.startMessage(builder);
    Message.addVersion(builder, MetadataVersion.V5);
    Message.addHeaderType(builder, type);
    Message.addHeader(builder, headerAt);
    Message.addBodyLength(builder, bodyBytes);
    builder.finish(Message.endMessage(builder));
    return builder.dataBuffer();
  }

  /** Arrow aligns everything to 8 bytes. */
  static long padded(long bytes) {
    return (bytes + 7) & ~7L;
  }
}
