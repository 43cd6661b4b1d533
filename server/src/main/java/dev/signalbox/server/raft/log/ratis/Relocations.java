package dev.signalbox.server.raft.log.ratis;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * New addresses of members that the Raft configuration does not have yet. Changing that needs a
 * leader, and electing one needs the addresses. Thread-safe.
 */
final class Relocations {
  private record Move(String from, String to) {}

  private final Map<String, Move> moves = new ConcurrentHashMap<>();

  void add(String member, String stored, String address) {
    moves.put(member, new Move(stored, address));
  }

  boolean isEmpty() {
    return moves.isEmpty();
  }

  /** The member's new address, until the stored Raft configuration changes for that member. */
  String resolve(String member, String stored) {
    Move move = moves.get(member);
    if (move == null) {
      return stored;
    }
    if (move.from().equals(stored)) {
      return move.to();
    }
    moves.remove(member, move);
    return stored;
  }
}
