package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Group.Members;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VotersTest {
  private static List<Member> members(String... ids) {
    return Stream.of(ids).map(id -> new Member(id, id + ":7070")).toList();
  }

  @Test
  void learnerReplacesARemovedVoter() {
    Members now = new Members(members("a", "b", "c"), members("d"));
    assertThat(Voters.after(now, members("b").getFirst(), "c"))
        .isEqualTo(new Members(members("c", "a", "d"), List.of()));
  }

  @Test
  void onlyTheLeaderVotesWhenTwoServersRemain() {
    Members now = new Members(members("a", "b", "c"), List.of());
    assertThat(Voters.after(now, members("a").getFirst(), "c"))
        .isEqualTo(new Members(members("c"), members("b")));
  }
}
