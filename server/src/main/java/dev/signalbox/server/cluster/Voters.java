package dev.signalbox.server.cluster;

import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Group.Members;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the Raft voters: one, three or five. With two, losing either would stop the cluster, so a
 * second member is a non-voter until a third joins.
 */
final class Voters {
  private Voters() {}

  /** Adds a member to the group, or updates its address if it is already there. */
  static Members with(Members now, Member newcomer) {
    List<Member> all = new ArrayList<>();
    // Keeps the order, so that current voters remain voters.
    now.all().forEach(each -> all.add(each.id().equals(newcomer.id()) ? newcomer : each));
    if (!all.contains(newcomer)) {
      all.add(newcomer);
    }
    return of(all);
  }

  private static Members of(List<Member> all) {
    int voters = all.size() < 3 ? 1 : all.size() < 5 ? 3 : 5;
    return new Members(all.subList(0, voters), all.subList(voters, all.size()));
  }

  /** The group without a permanently lost member. The leader remains a voter. */
  static Members after(Members now, Member gone, String leader) {
    return of(
        without(now, gone)
            .all()
            .sorted(Comparator.comparing(member -> !member.id().equals(leader)))
            .toList());
  }

  static Members without(Members now, Member gone) {
    return new Members(
        now.voters().stream().filter(each -> !each.equals(gone)).toList(),
        now.learners().stream().filter(each -> !each.equals(gone)).toList());
  }
}
