package dev.signalbox.core.budget;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * How many bytes of replicated state each server can hold. A server that is down still counts,
 * because it must be able to rejoin. Safe to read from any thread.
 */
public final class ServerHeaps {
  private final SortedMap<String, Long> bytesByServer = new ConcurrentSkipListMap<>();
  private volatile long smallestBytes;

  /** An amount of 0 removes the server. */
  public void set(String server, long bytes) {
    if (bytes == 0) {
      bytesByServer.remove(server);
    } else {
      bytesByServer.put(server, bytes);
    }
    smallestBytes = bytesByServer.values().stream().min(Long::compare).orElse(0L);
  }

  /** The smallest reported capacity, or 0 if no server has reported one. */
  public long smallestBytes() {
    return smallestBytes;
  }

  public Set<String> servers() {
    return Collections.unmodifiableSet(bytesByServer.keySet());
  }

  public void write(ByteWriter out) {
    bytesByServer.forEach((server, bytes) -> out.string(server).varint(bytes));
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      set(in.string(), in.varint());
    }
  }
}
