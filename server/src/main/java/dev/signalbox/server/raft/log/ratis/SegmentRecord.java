package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * One record of a Ratis segment file: a varint length, a LogEntryProto of that length, and the
 * CRC32C of both (4 bytes, big-endian). The format is private to Ratis, so the tests of {@link
 * SegmentCheck} use files that Ratis wrote to detect changes.
 *
 * @param end the offset after the record
 */
record SegmentRecord(long term, long index, int end) {
  private static final byte[] FILE_HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  static final int FILE_HEADER_BYTES = FILE_HEADER.length;
  private static final int BODY_BYTES_MAX = Log.ENTRY_BYTES_MAX + (1 << 20);
  private static final int CRC_BYTES = 4;
  // Protobuf tags (field number << 3) of the first two fields of a LogEntryProto.
  private static final int TERM_TAG = 1 << 3;
  private static final int INDEX_TAG = 2 << 3;

  static boolean hasHeader(ByteBuffer bytes) {
    return bytes.limit() >= FILE_HEADER_BYTES && headerMatch(bytes) == FILE_HEADER_BYTES;
  }

  /** Whether the file is a prefix of the header, followed only by zeros. */
  static boolean headerBegun(ByteBuffer bytes) {
    return zeroFrom(bytes, headerMatch(bytes));
  }

  private static int headerMatch(ByteBuffer bytes) {
    int match = 0;
    while (match < FILE_HEADER_BYTES
        && match < bytes.limit()
        && bytes.get(match) == FILE_HEADER[match]) {
      match++;
    }
    return match;
  }

  static boolean zeroFrom(ByteBuffer bytes, int from) {
    for (int at = from; at < bytes.limit(); at++) {
      if (bytes.get(at) != 0) {
        return false;
      }
    }
    return true;
  }

  /** The record at a position, or null if there is no whole and valid one. */
  static @Nullable SegmentRecord at(ByteBuffer bytes, int at) {
    int length = 0;
    int body = at;
    for (int shift = 0; ; shift += 7) {
      if (body >= bytes.limit() || shift > 28) {
        return null;
      }
      byte part = bytes.get(body++);
      length |= (part & 0x7f) << shift;
      if (part >= 0) {
        break;
      }
    }
    if (length < 2 || length > BODY_BYTES_MAX || length > bytes.limit() - body - CRC_BYTES) {
      return null;
    }
    // This cheap check rules out nearly every offset that does not start a record.
    if (bytes.get(body) != TERM_TAG) {
      return null;
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(at, body + length - at));
    if ((int) crc.getValue() != bytes.getInt(body + length)) {
      return null;
    }
    return read(bytes.slice(body, length), body + length + CRC_BYTES);
  }

  private static SegmentRecord read(ByteBuffer body, int end) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(body);
      in.readTag();
      long term = in.readUInt64();
      // Protobuf omits the index field when it is 0, as in the log's first entry.
      long index = in.isAtEnd() || in.readTag() != INDEX_TAG ? 0 : in.readUInt64();
      return new SegmentRecord(term, index, end);
    } catch (IOException impossible) {
      throw new IllegalStateException("a record with a valid checksum can't be read", impossible);
    }
  }

  /** Parses this record, which starts at offset {@code at}. */
  LogEntryProto entry(ByteBuffer bytes, int at) throws IOException {
    int body = at;
    while (bytes.get(body++) < 0) {}
    return LogEntryProto.parseFrom(bytes.slice(body, end - CRC_BYTES - body));
  }

  /** The proposer's applied index stored in this record, which starts at {@code at}; or -1. */
  long appliedIndex(ByteBuffer bytes, int at) {
    try {
      LogEntryProto entry = entry(bytes, at);
      return entry.hasStateMachineLogEntry()
          ? Proposal.appliedIndexOf(entry.getStateMachineLogEntry().getLogData())
          : -1;
    } catch (IOException notOurs) {
      return -1;
    }
  }
}
