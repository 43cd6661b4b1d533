package dev.signalbox.worker.output;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import java.util.Collection;

/** A sink that masks secrets before it forwards data. */
public record MaskedSink(Sink to, Mask mask) implements Sink {
  public static Sink of(Sink to, Collection<String> secrets) {
    return secrets.isEmpty() ? to : new MaskedSink(to, new Mask(secrets));
  }

  @Override
  public int held() {
    return to.held();
  }

  @Override
  public void accept(MemorySegment buffer, int count) {
    to.acceptAll(mask.pass(buffer.asSlice(DATA_AT, count).toArray(JAVA_BYTE)), buffer);
  }

  /** Keeps a possible prefix of a secret buffered until more data arrives or the stream ends. */
  @Override
  public void flush(MemorySegment buffer) {
    to.flush(buffer);
  }

  @Override
  public void end(MemorySegment buffer) {
    to.acceptAll(mask.rest(), buffer);
    to.end(buffer);
  }

  @Override
  public boolean sound() {
    return to.sound();
  }
}
