package dev.signalbox.sim.system;

import dev.signalbox.server.raft.log.Group;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Models a three-member Raft group: its committed log, leader and connectivity. It gives only the
 * consensus guarantees: an entry on a quorum is never lost, each term has one leader, and a member
 * in contact with the leader votes for no other. A deposed leader may notice late.
 */
final class SimGroup {
  static final int SIZE = 3;

  private static final long ROUND_MS = 50;

  /** A member starts an election after this long without contact with a leader. */
  private static final long ELECTION_NS = 400_000_000;

  /** A leader may step down after this long without responses from a quorum. */
  private static final long STEP_DOWN_NS = 1_000_000_000;

  private final World world;
  private final List<byte[]> entries = new ArrayList<>();
  private final @Nullable SimMember[] members = new SimMember[SIZE];
  private final boolean[][] cut = new boolean[SIZE][SIZE];

  /** At {@code [a][b]}, when member a last got a response from member b in a's term. */
  private final long[][] answeredNs = new long[SIZE][SIZE];

  /** When each member last had contact with the most recently elected leader. */
  private final long[] heardNs = new long[SIZE];

  /** The number of entries on each member's disk. */
  private final long[] stored = new long[SIZE];

  private final long[] terms = new long[SIZE];
  private long term;

  /** The most recently elected server process. */
  private @Nullable SimMember elected;

  SimGroup(World world) {
    this.world = world;
  }

  void begin() {
    world.every(() -> ROUND_MS, this::round);
  }

  /** Adds an entry that all members have before they start. */
  void preload(byte[] entry) {
    entries.add(entry);
    Arrays.fill(stored, entries.size());
  }

  // ---- connectivity ----

  void join(SimMember member) {
    look();
    members[member.number()] = member;
  }

  /** Starts or stops dropping messages from one member to another. */
  void cut(int from, int to, boolean now) {
    look();
    cut[from][to] = now;
  }

  private boolean awake(int number) {
    SimMember member = members[number];
    return member != null && member.life.awake();
  }

  private boolean reaches(int from, int to) {
    return awake(from) && awake(to) && !cut[from][to];
  }

  private boolean talk(int one, int other) {
    return reaches(one, other) && reaches(other, one);
  }

  /** Updates the last-contact times. Call it before any change of connectivity. */
  void look() {
    for (int from = 0; from < SIZE; from++) {
      for (int to = 0; to < SIZE; to++) {
        if (talk(from, to) && terms[to] <= terms[from]) {
          answeredNs[from][to] = world.nanos();
        }
      }
    }
    SimMember leader = elected;
    for (int to = 0; leader != null && to < SIZE; to++) {
      if (members[leader.number()] == leader && reaches(leader.number(), to)) {
        heardNs[to] = world.nanos();
      }
    }
  }

  /** Whether a quorum has responded to this member within the given time. */
  private boolean answered(int number, long withinNs) {
    look();
    int count = 0;
    for (long atNs : answeredNs[number]) {
      count += world.nanos() - atNs < withinNs ? 1 : 0;
    }
    return 2 * count > SIZE;
  }

  /** The leader according to this member, or -1 if it knows none. */
  int leaderFor(int number) {
    look();
    SimMember leader = elected;
    boolean heard = world.nanos() - heardNs[number] < ELECTION_NS;
    return leader != null && heard ? leader.number() : -1;
  }

  /** Sends a message, which may be delayed or lost. */
  void send(int from, int to, Consumer<SimMember> what) {
    if (!reaches(from, to) || world.fault(0.03)) {
      return;
    }
    world.after(
        world.below(world.fault(0.05) ? 2_000 : 10),
        () -> {
          SimMember receiver = members[to];
          if (receiver != null && !cut[from][to]) {
            receiver.life.run(() -> what.accept(receiver));
          }
        });
  }

  // ---- the log -------------------------------------------------------------------------------

  long committed() {
    return entries.size();
  }

  byte[] entry(long index) {
    return entries.get((int) index - 1);
  }

  /** Whether this member can commit entries: it is the leader and reaches a quorum. */
  boolean commits(SimMember member) {
    if (!leads(member)) {
      return false;
    }
    for (int other = 0; other < SIZE; other++) {
      if (other != member.number() && talk(member.number(), other)) {
        return true;
      }
    }
    return false;
  }

  long termOf(int number) {
    return terms[number];
  }

  boolean leads(SimMember member) {
    return elected == member;
  }

  /** Ends this member's leadership, leaving no leader until the next election. */
  void resign(SimMember member) {
    if (elected == member) {
      look();
      elected = null;
    }
  }

  long commit(SimMember leader, byte[] entry) {
    entries.add(entry);
    replicate(leader);
    return entries.size();
  }

  /** Replicates missing entries to the reachable followers, which apply them later. */
  private void replicate(SimMember leader) {
    for (int to = 0; to < SIZE; to++) {
      SimMember follower = members[to];
      if (follower != null && talk(leader.number(), to)) {
        terms[to] = term;
        if (follower != leader && follower.log().leading()) {
          follower.log().follow();
        }
        long known = entries.size();
        if (stored[to] < known || follower.log().appliedIndex() < known) {
          stored[to] = known;
          int lagMs = world.below(world.fault(0.03) ? 1_500 : 15);
          follower.life.later(lagMs, () -> follower.log().apply(known));
        }
      }
    }
  }

  // ---- leaders -------------------------------------------------------------------------------

  private void round() {
    look();
    for (int number = 0; number < SIZE; number++) {
      SimMember member = members[number];
      if (member != null && awake(number) && member.log().leading() && mustFollow(number)) {
        member.log().follow();
      }
    }
    SimMember leader = elected;
    if (leader != null && leader.life.awake() && leader.log().leading()) {
      replicate(leader);
    }
    int first = world.below(SIZE);
    for (int i = 0; i < SIZE; i++) {
      elect((first + i) % SIZE);
    }
  }

  private boolean mustFollow(int number) {
    for (int other = 0; other < SIZE; other++) {
      if (reaches(other, number) && terms[other] > terms[number]) {
        return true;
      }
    }
    return !answered(number, STEP_DOWN_NS) && world.chance(0.01);
  }

  private void elect(int candidate) {
    SimMember member = members[candidate];
    if (member == null || !electionTimedOut(candidate) || !world.chance(0.3)) {
      return;
    }
    List<Integer> voters = new ArrayList<>();
    for (int voter = 0; voter < SIZE; voter++) {
      if (talk(candidate, voter) && electionTimedOut(voter) && stored[voter] <= stored[candidate]) {
        voters.add(voter);
      }
    }
    if (2 * voters.size() <= SIZE) {
      return;
    }
    SimMember before = elected;
    if (before != null) {
      // Some of the old leader's uncommitted entries may have reached a voter, and so survive.
      entries.addAll(before.log().handOver());
    }
    term++;
    voters.forEach(voter -> terms[voter] = term);
    stored[candidate] = entries.size();
    elected = member;
    look();
    world.trace("elected", candidate, term);
    member.log().lead(term);
  }

  /** Whether the member is running and its election timeout has passed. */
  private boolean electionTimedOut(int number) {
    return awake(number) && world.nanos() - heardNs[number] >= ELECTION_NS;
  }

  static Group.Members all() {
    List<Group.Member> voters = new ArrayList<>();
    for (int number = 0; number < SIZE; number++) {
      voters.add(new Group.Member(SimMember.name(number), "sim:" + number));
    }
    return new Group.Members(voters, List.of());
  }
}
