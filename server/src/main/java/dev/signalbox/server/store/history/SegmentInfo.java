package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Arrays;

/**
 * An in-memory summary of a sealed segment, which lets reads skip most segments. One long-lived run
 * would widen a min/max range of ids, so {@code blocks} lists the sorted values of id / 1024
 * instead: about a hundred for 50,000 runs.
 *
 * @param number the number in the file's name
 * @param index the last log index in this segment or an earlier one
 * @param runs the number of runs, never 0
 */
record SegmentInfo(long number, long index, long runs, Span created, Span ended, long[] blocks) {
  private static final int BLOCK_SHIFT = 10;

  /** An inclusive range. */
  record Span(long min, long max) {}

  static long block(long id) {
    return id >>> BLOCK_SHIFT;
  }

  boolean mayHold(long id) {
    return Arrays.binarySearch(blocks, block(id)) >= 0;
  }

  /** An upper bound for this segment's ids below {@code beforeId}, or -1 if there are none. */
  long idBoundBelow(long beforeId) {
    if (beforeId <= 0) {
      return -1;
    }
    int at = Arrays.binarySearch(blocks, block(beforeId - 1));
    int last = at >= 0 ? at : -at - 2;
    if (last < 0) {
      return -1;
    }
    long blockEnd = ((blocks[last] + 1) << BLOCK_SHIFT) - 1;
    return Math.min(beforeId - 1, blockEnd);
  }

  void write(ByteWriter out) {
    out.varint(number).varint(index).varint(runs);
    out.zigzag(created.min).zigzag(created.max).zigzag(ended.min).zigzag(ended.max);
    out.varint(blocks.length);
    long previous = 0;
    for (long block : blocks) {
      out.varint(block - previous);
      previous = block;
    }
  }

  static SegmentInfo read(ByteReader in) {
    long number = in.varint();
    long index = in.varint();
    long runs = in.varint();
    Span created = new Span(in.zigzag(), in.zigzag());
    Span ended = new Span(in.zigzag(), in.zigzag());
    long[] blocks = new long[in.count(in.remaining())];
    long previous = 0;
    for (int i = 0; i < blocks.length; i++) {
      previous += in.varint();
      blocks[i] = previous;
    }
    return new SegmentInfo(number, index, runs, created, ended, blocks);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SegmentInfo info
        && number == info.number
        && index == info.index
        && runs == info.runs
        && created.equals(info.created)
        && ended.equals(info.ended)
        && Arrays.equals(blocks, info.blocks);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(number);
  }
}
