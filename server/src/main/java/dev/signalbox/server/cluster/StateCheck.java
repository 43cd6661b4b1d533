package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.StateHashesRequest;
import dev.signalbox.server.raft.log.Group.Member;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares hashes of this server's replicated state with those of the other servers. A server that
 * differs from the majority must stop, because it cannot recover and could make different
 * decisions.
 */
public final class StateCheck {
  private static final Logger LOG = LoggerFactory.getLogger(StateCheck.class);
  private static final long CALL_MS_MAX = 2_000;

  /** Release 0.2.0 reports this as its version, and only answers requests that carry it. */
  private static final String REQUEST_VERSION = "0.1.0";

  /** Several recent hashes are compared, because some members may not have the newest yet. */
  private static final int COMPARED_MAX = 8;

  enum Verdict {
    AGREES,
    DIFFERS,
    /** Undecided, because too few members have reported their hashes. */
    OPEN
  }

  private final OtherServers servers;
  private final NavigableMap<Long, Long> hashes;
  private final LongConsumer differs;
  private long agreed;

  /** The hashes are keyed by log index, and {@code differs} receives the index of a divergence. */
  public StateCheck(OtherServers servers, NavigableMap<Long, Long> hashes, LongConsumer differs) {
    this.servers = servers;
    this.hashes = hashes;
    this.differs = differs;
  }

  /** Compares the newest unconfirmed hashes. Called about once a second. */
  public void compare() {
    List<Member> others = servers.all();
    List<Map.Entry<Long, Long>> open =
        hashes.descendingMap().headMap(agreed, false).entrySet().stream()
            .limit(COMPARED_MAX)
            .toList();
    if (others.isEmpty() || open.isEmpty()) {
      return;
    }
    StateHashesRequest request =
        StateHashesRequest.newBuilder()
            .addAllEntries(open.stream().map(Map.Entry::getKey).toList())
            .setVersion(REQUEST_VERSION)
            .build();
    List<List<Long>> replies = others.stream().map(member -> ask(member, request)).toList();
    for (int i = 0; i < open.size(); i++) {
      int at = i;
      List<Long> theirs = replies.stream().map(each -> each.get(at)).toList();
      switch (verdict(open.get(i).getValue(), theirs)) {
        case AGREES -> {
          agreed = open.get(i).getKey();
          return;
        }
        case DIFFERS -> {
          differs.accept(open.get(i).getKey());
          return;
        }
        case OPEN -> {}
      }
    }
  }

  /** Requests a member's state hashes for the given log entries. A missing hash is 0. */
  private List<Long> ask(Member member, StateHashesRequest request) {
    try {
      List<Long> answer = servers.stub(member, CALL_MS_MAX).stateHashes(request).getHashesList();
      if (answer.size() == request.getEntriesCount()) {
        return answer;
      }
    } catch (StatusRuntimeException e) {
      LOG.debug("event=state-not-compared with={} reason=\"{}\"", member.id(), e.getMessage());
    }
    return Collections.nCopies(request.getEntriesCount(), 0L);
  }

  /** In {@code others}, 0 stands for an unknown hash. */
  static Verdict verdict(long own, List<Long> others) {
    List<Long> all = new ArrayList<>(others);
    all.add(own);
    for (long hash : all) {
      if (hash != 0 && 2 * Collections.frequency(all, hash) > all.size()) {
        return hash == own ? Verdict.AGREES : Verdict.DIFFERS;
      }
    }
    return Verdict.OPEN;
  }

  List<Long> hashes(StateHashesRequest request) {
    // Hashes are comparable across releases: the encoding depends only on the feature level.

    return request.getEntriesList().stream().map(entry -> hashes.getOrDefault(entry, 0L)).toList();
  }
}
