package dev.signalbox.sim;

import dev.signalbox.server.raft.log.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Three members that share one log: what is committed, who leads, and who hears whom. It keeps what
 * consensus promises (an entry that most have is never lost, one leader a term, no vote for another
 * while the leader is heard) and nothing more: a deposed leader may take long to notice.
 */
final class SimGroup {
  static final int SIZE = 3;

  private static final long ROUND_MS = 50;

  /** Who hears nothing of a leader for so long stands for election. */
  private static final long ELECTION_NS = 400_000_000;

  /** Who leads and is not answered for so long may notice. */
  private static final long LONELY_NS = 1_000_000_000;

  private final World world;
  private final List<byte[]> entries = new ArrayList<>();
  private final @Nullable SimMember[] members = new SimMember[SIZE];
  private final boolean[][] cut = new boolean[SIZE][SIZE];

  /** When this member was answered by that one last, in its term. */
  private final long[][] answeredNs = new long[SIZE][SIZE];

  /** When each heard last of whoever was elected last. */
  private final long[] heardNs = new long[SIZE];

  /** How many entries each has on its disk. */
  private final long[] stored = new long[SIZE];

  private final long[] terms = new long[SIZE];
  private long term;

  /** The life of a member that was elected last. */
  private @Nullable SimMember elected;

  SimGroup(World world) {
    this.world = world;
  }

  void begin() {
    world.after(
        ROUND_MS,
        () -> {
          round();
          begin();
        });
  }

  // ---- who hears whom ------------------------------------------------------------------------

  void join(SimMember member) {
    look();
    members[member.number()] = member;
  }

  /** Messages from one to the other are lost from now on, or no longer. */
  void cut(int from, int to, boolean now) {
    look();
    cut[from][to] = now;
  }

  private boolean awake(int number) {
    SimMember member = members[number];
    return member != null && member.life().awake();
  }

  private boolean reaches(int from, int to) {
    return awake(from) && awake(to) && !cut[from][to];
  }

  private boolean talk(int one, int other) {
    return reaches(one, other) && reaches(other, one);
  }

  /** Notes who hears whom; to be called before anything of that changes. */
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

  /** Whether most have answered this member within that time. */
  private boolean answered(int number, long withinNs) {
    look();
    int count = 0;
    for (long atNs : answeredNs[number]) {
      count += world.nanos() - atNs < withinNs ? 1 : 0;
    }
    return 2 * count > SIZE;
  }

  /** Whom a member takes for the leader; -1 for nobody. */
  int leaderFor(int number) {
    look();
    SimMember leader = elected;
    boolean heard = world.nanos() - heardNs[number] < ELECTION_NS;
    return leader != null && heard ? leader.number() : -1;
  }

  /** A message: late at times, or lost. */
  void send(int from, int to, Consumer<SimMember> what) {
    if (!reaches(from, to) || world.fault(0.03)) {
      return;
    }
    world.after(
        world.below(world.fault(0.05) ? 2_000 : 10),
        () -> {
          SimMember receiver = members[to];
          if (receiver != null && !cut[from][to]) {
            receiver.life().run(() -> what.accept(receiver));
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

  /** Whether what this life appends is committed now. */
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

  /** It leads no more, and nobody does before the next election. */
  void resign(SimMember member) {
    if (elected == member) {
      look();
      elected = null;
    }
  }

  long commit(SimMember leader, byte[] entry) {
    entries.add(entry);
    spread(leader);
    return entries.size();
  }

  /** All whom the leader reaches get what they lack, and apply it in their own time. */
  private void spread(SimMember leader) {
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
          follower.life().later(lagMs, () -> follower.log().apply(known));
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
    if (leader != null && leader.life().awake() && leader.log().leading()) {
      spread(leader);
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
    return !answered(number, LONELY_NS) && world.chance(0.01);
  }

  private void elect(int candidate) {
    SimMember member = members[candidate];
    if (member == null || !deaf(candidate) || !world.chance(0.3)) {
      return;
    }
    List<Integer> voters = new ArrayList<>();
    for (int voter = 0; voter < SIZE; voter++) {
      if (talk(candidate, voter) && deaf(voter) && stored[voter] <= stored[candidate]) {
        voters.add(voter);
      }
    }
    if (2 * voters.size() <= SIZE) {
      return;
    }
    SimMember before = elected;
    if (before != null) {
      // What it had sent to one of the voters may live on; it cannot know.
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

  /** Whether it is awake and has heard of no leader for long. */
  private boolean deaf(int number) {
    return awake(number) && world.nanos() - heardNs[number] >= ELECTION_NS;
  }

  /** As any member sees who is in it. */
  static Group.Members all() {
    List<Group.Member> voters = new ArrayList<>();
    for (int number = 0; number < SIZE; number++) {
      voters.add(new Group.Member(SimMember.name(number), "sim:" + number));
    }
    return new Group.Members(voters, List.of());
  }
}
