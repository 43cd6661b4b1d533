package dev.signalbox.e2e.age;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.io.Closer;
import com.google.common.io.Resources;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.RepairRequest;
import dev.signalbox.api.v1.RepairRun;
import dev.signalbox.armada.scripted.ScriptedArmada;
import dev.signalbox.bench.OldCluster;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.e2e.security.MatrixRow;
import dev.signalbox.sso.FakeProvider;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the work of every RPC and command in a five-year-old cluster with that in one of a tenth
 * of its age and size. The work may grow only as much as the answer or the change does.
 */
@Tag("slow")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AgeCostTest {
  private static final long SEED = Long.getLong("signalbox.seed", 1);
  private static final int TENFOLD = 10;
  private static final int ROUNDS_MIN = 2;

  /** Periodic work of either server can fall into several measurements of the same call. */
  private static final int ROUNDS_MAX = 10;

  private static final Map<String, String> WITHOUT_CASE =
      Map.of(
          "Signalbox/Suspend",
          "needs a workflow on Argo",
          "Signalbox/Resume",
          "needs a workflow on Argo",
          "Signalbox/RemoveServer",
          "needs a lost server, and changes only Ratis's member list",
          "IdentityService/RotateIssuerKey",
          "a random search for primes outweighs all other work",
          "IdentityService/DeleteIssuer",
          "can be repeated only after such a search",
          "Members/Admit",
          "needs a new server, which copies the whole state by design",
          "Members/Remove",
          "is RemoveServer, forwarded to the leader",
          "Members/Raft",
          "needs a peer's Ratis message, whose commands the other cases apply");

  private record Case(String name, Call call) {}

  private interface Call {
    Work on(AgedServer server, int round) throws Exception;
  }

  private final Closer closer = Closer.create();
  private final Instant now = Instant.now();
  private final OldCluster young = new OldCluster(SEED, OldCluster.FIVE_YEARS / TENFOLD, now);
  private final OldCluster old = new OldCluster(SEED, OldCluster.FIVE_YEARS, now);

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  /** Comes first, because the commands change the generated states. */
  @TestFactory
  @Order(1)
  Stream<DynamicTest> callsCostWhatTheyReturn(@TempDir Path temp) throws Exception {
    var armada = ScriptedArmada.start();
    closer.register(armada::close);
    var provider = new FakeProvider();
    closer.register(provider::close);
    provider.respond("/hook", 200, Map.of());
    var few = new AgedServer(young, Files.createDirectory(temp.resolve("young")), armada, provider);
    closer.register(few::close);
    var many = new AgedServer(old, Files.createDirectory(temp.resolve("old")), armada, provider);
    closer.register(many::close);
    return Stream.concat(
        Stream.of(
            dynamicTest("A repair plans exactly the gaps", () -> checkRepair(many, old.gaps))),
        blocks().entrySet().stream()
            .map(block -> dynamicTest(block.getKey(), () -> compare(block.getValue(), few, many))));
  }

  /** A cheap answer must also be complete. */
  private static void checkRepair(AgedServer server, List<DataWindow> gaps) {
    var request = RepairRequest.newBuilder().setName("poll").setDryRun(true);
    // The server has missed the scheduled times since the state was generated.
    request.setTo(gaps.getLast().end());
    var step =
        DatasetServiceGrpc.newBlockingStub(server.admin()).repair(request.build()).getSteps(0);

    assertThat(step.getJob()).isEqualTo("poll");
    assertThat(step.getRunCount()).isEqualTo(gaps.size()).isGreaterThan(5_000);
    assertThat(step.getRunsList())
        .map(RepairRun::getWindowStart)
        .isEqualTo(gaps.stream().limit(100).map(DataWindow::start).toList());
  }

  @TestFactory
  Stream<DynamicTest> commandsCostWhatTheyChange() {
    return new CommandCases(new OldCluster(SEED, 30, now), young, old).all();
  }

  @Test
  void everyRpcHasACase() throws Exception {
    Set<String> missing = new TreeSet<>();
    MatrixRow.all().forEach(row -> missing.add(row.name()));
    blocks().values().stream()
        .flatMap(List::stream)
        .forEach(each -> missing.remove(each.name().split(" ", 2)[0]));

    assertThat(missing).containsExactlyInAnyOrderElementsOf(WITHOUT_CASE.keySet());
  }

  private static void compare(List<Case> cases, AgedServer young, AgedServer old) throws Exception {
    Map<Case, List<Work>> few = new HashMap<>();
    Map<Case, Work> many = new HashMap<>();
    List<String> linear = lines(resource("age-linear.txt")).toList();
    List<String> tooDear = List.of();
    for (int round = 0; round < (tooDear.isEmpty() ? ROUNDS_MIN : ROUNDS_MAX); round++) {
      for (Case each : cases) {
        few.computeIfAbsent(each, _ -> new ArrayList<>()).add(each.call().on(young, round));
      }
      for (Case each : cases) {
        many.merge(each, each.call().on(old, round), Work::min);
      }
      tooDear = new ArrayList<>();
      for (Case each : cases) {
        Work small = Work.median(Objects.requireNonNull(few.get(each)));
        Work large = Objects.requireNonNull(many.get(each));
        int growth = linear.stream().anyMatch(each.name()::startsWith) ? TENFOLD : 1;
        if (!large.isWithin(growth, small)) {
          tooDear.add("%n%s: %s against %s".formatted(each.name(), large, small));
        }
      }
    }
    assertThat(tooDear).isEmpty();
  }

  /** Each request of the role matrix, and then the blocks of age-cost.txt by their headings. */
  private static Map<String, List<Case>> blocks() throws Exception {
    List<MatrixRow> matrix = MatrixRow.all();
    Map<String, List<Case>> blocks = new LinkedHashMap<>();
    for (MatrixRow row : matrix) {
      if (row.allowed() == Status.Code.OK || row.allowed() == Status.Code.UNIMPLEMENTED) {
        String name = row.name() + (row.namesNamespace() ? " in a namespace " : " ") + row.json();
        blocks.put(name, List.of(new Case(name, (server, _) -> server.call(row))));
      }
    }
    for (String block : resource("age-cost.txt").split("\n\n", -1)) {
      List<Case> cases = lines(block).map(line -> parse(line, matrix)).toList();
      if (!cases.isEmpty()) {
        blocks.put(block.substring("# ".length(), block.indexOf('\n')), cases);
      }
    }
    return blocks;
  }

  private static Case parse(String line, List<MatrixRow> matrix) {
    String[] words = line.split(" ", 2);
    String request = words.length > 1 ? words[1] : "{}";
    if (words[0].equals("GET")) {
      return new Case(line, (server, _) -> server.get(request));
    }
    MatrixRow row =
        matrix.stream()
            .filter(each -> each.name().equals(words[0]))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no such RPC: " + line));
    return new Case(
        words[0] + " " + request,
        (server, round) -> server.call(row.with(request.replace("#", "" + round))));
  }

  private static String resource(String name) throws IOException {
    return Resources.toString(Resources.getResource(name), UTF_8);
  }

  private static Stream<String> lines(String text) {
    return text.lines().filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }
}
