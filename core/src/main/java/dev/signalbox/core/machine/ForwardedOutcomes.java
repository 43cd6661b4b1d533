package dev.signalbox.core.machine;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.run.Run;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The outcomes of forwarded commands whose senders may still resend them. These are the client
 * sessions of the Raft dissertation, section 6.3, with one session for each server process.
 */
public final class ForwardedOutcomes {
  /** Above this limit, the least recently used session is dropped. */
  public static final int SESSIONS_MAX = 256;

  private static final Decision ACCEPTED =
      new Decision.Accepted(List.of(), List.of(), null, List.of());

  /** The sessions by sender, least recently used first. */
  private final SequencedMap<Long, Session> sessions = new LinkedHashMap<>();

  private static final class Session {
    private final TreeMap<Long, Decision> outcomes = new TreeMap<>();
    private long oldestPending;
  }

  /** Decides the first copy of a command. Later copies get its outcome, and change nothing. */
  public Decision once(Command.Forwarded command, boolean submits, Supplier<Decision> decide) {
    Session session = use(command.sender());
    if (command.sequence() < session.oldestPending) {
      return new Decision.Rejected(Decision.Reason.ABANDONED, Long.toString(command.sequence()));
    }
    session.oldestPending = Math.max(session.oldestPending, command.oldestPending());
    session.outcomes.headMap(session.oldestPending).clear();
    Decision earlier = session.outcomes.get(command.sequence());
    if (earlier != null) {
      return earlier;
    }
    Decision decision = decide.get();
    // Rejections are stored too: a late copy must not succeed after the client saw it fail.
    session.outcomes.put(command.sequence(), withoutEvents(submits, decision));
    return decision;
  }

  private Session use(long sender) {
    Session known = sessions.get(sender);
    Session session = known == null ? new Session() : known;
    sessions.putLast(sender, session);
    if (sessions.size() > SESSIONS_MAX) {
      sessions.pollFirstEntry();
    }
    return session;
  }

  private static Decision withoutEvents(boolean submits, Decision decision) {
    if (!(decision instanceof Decision.Accepted accepted)) {
      return decision;
    }
    Run run = accepted.run();
    return submits && run != null ? new Decision.Existing(run.id()) : ACCEPTED;
  }

  public boolean isEmpty() {
    return sessions.isEmpty();
  }

  public void write(ByteWriter out) {
    out.varint(sessions.size());
    sessions.forEach(
        (sender, session) -> {
          out.i64(sender).varint(session.oldestPending).varint(session.outcomes.size());
          session.outcomes.forEach(
              (sequence, outcome) -> out.varint(sequence).bytes(DecisionCodec.encode(outcome)));
        });
  }

  public void read(ByteReader in) {
    for (int senders = in.count(SESSIONS_MAX); senders > 0; senders--) {
      Session session = use(in.i64());
      session.oldestPending = in.varint();
      for (int count = in.count(in.remaining()); count > 0; count--) {
        session.outcomes.put(in.varint(), DecisionCodec.decode(in.bytes()));
      }
    }
  }
}
