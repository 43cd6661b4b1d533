package dev.signalbox.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.FindUnusedRequest;
import dev.signalbox.api.members.v1.FindUnusedResponse;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.store.archive.MemoryBucket;
import dev.signalbox.server.store.archive.ObjectKeys;
import dev.signalbox.server.store.archive.OwnDirectory;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bucket has an old output and an old blob of each of the runs 1 to 3. The leader is n1. */
class ArchiveRetentionTest {
  private static final long BEFORE_MS = 1_000;

  private final MemoryBucket bucket = new MemoryBucket();
  private final OwnDirectory directory = new OwnDirectory(bucket, "id");
  private final Map<String, Server> servers = new TreeMap<>();

  private static final class Server implements RunHistory {
    final NavigableMap<Long, Run> finished = new TreeMap<>();
    final Map<Long, Run> live = new HashMap<>();
    Status status = Status.OK;
    boolean current = true;
    boolean complete = true;
    String damage = "";
    Runnable onRead = () -> {};

    References references(String id) {
      return new OwnReferences(
          id,
          this,
          this::liveBlobs,
          () -> current,
          () -> Optional.of(damage).filter(text -> !text.isEmpty()));
    }

    boolean liveBlobs(Consumer<Blob> action) {
      live.values().forEach(run -> Artifacts.forEachBlob(run, action));
      return current;
    }

    @Override
    public Optional<Run> find(RunId run) {
      onRead.run();
      return Optional.ofNullable(finished.get(run.value()));
    }

    @Override
    public Run withAssets(Run run) {
      return run;
    }

    @Override
    public List<RunId> ids(long beforeId, int limit) {
      return finished.headMap(beforeId, false).descendingKeySet().stream()
          .limit(limit)
          .map(RunId::new)
          .toList();
    }

    @Override
    public boolean isComplete() {
      return complete;
    }

    @Override
    public RunSearch search() {
      throw new UnsupportedOperationException();
    }
  }

  private static Blob blob(int number) {
    return new Blob(Integer.toString(number).repeat(64), 2048);
  }

  private static String blobKey(int number) {
    return "id/" + ObjectKeys.stem(blob(number)) + "5";
  }

  private static String outputKey(int run) {
    return "id/" + ObjectKeys.outputsFrom(run) + "-r" + run + "-0-1-1.9";
  }

  private static Run run(long id, int blob) {
    JobSpec job =
        JobSpec.of("job", TaskSpec.of("t", new Action.Fake("succeed")))
            .withAssets(Assets.of(Map.of(), blob(blob)));
    return Run.submitted(new RunId(id), Submission.of(job), id, id);
  }

  private Server server(String id) {
    return Objects.requireNonNull(servers.get(id));
  }

  @BeforeEach
  void fill() throws IOException {
    directory.create();
    for (int number = 1; number <= 3; number++) {
      bucket.objects.put(outputKey(number), new byte[0]);
      bucket.objects.put(blobKey(number), new byte[0]);
      servers.put("n" + number, new Server());
      server("n" + number).finished.put(9L, run(9, 9));
    }
  }

  private FindUnusedResponse call(Member member, FindUnusedRequest request) {
    Server server = server(member.id());
    if (!server.status.isOk()) {
      throw server.status.asRuntimeException();
    }
    return OtherReferences.answer(server.references(member.id()), request);
  }

  private List<Member> others() {
    return servers.keySet().stream().skip(1).map(id -> new Member(id, id)).toList();
  }

  private ArchiveRetention pass() {
    return new ArchiveRetention(
        directory, server("n1").references("n1"), new OtherReferences(this::others, this::call));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void keepsObjectsThatAnyServerReferences(String id) throws IOException {
    server(id).finished.put(2L, run(2, 2));
    bucket.objects.put(blobKey(2).replace(".5", ".4"), new byte[0]);
    pass().expireOutputs(BEFORE_MS);
    pass().expireBlobs(BEFORE_MS);
    assertThat(bucket.objects).containsOnlyKeys("id/cluster", outputKey(2), blobKey(2));
  }

  @ParameterizedTest
  @CsvSource({
    "n3, down, is not responding",
    "n3, old, runs an older release",
    "n1, behind, may lack the cluster's latest changes",
    "n3, behind, may lack the cluster's latest changes",
    "n1, new, lacks earlier runs",
    "n3, new, lacks earlier runs",
    "n1, damaged, has a damaged history: 7.db",
    "n3, damaged, has a damaged history: 7.db",
    "n3, unreadable, cannot read its history: I/O"
  })
  void deletesNothingWhileAServersReferencesAreUnknown(String id, String fault, String reason) {
    Server server = server(id);
    switch (fault) {
      case "down" -> server.status = Status.UNAVAILABLE;
      case "old" -> server.status = Status.UNIMPLEMENTED;
      case "behind" -> server.current = false;
      case "new" -> server.complete = false;
      case "damaged" -> server.onRead = () -> server.damage = "7.db";
      default ->
          server.onRead =
              () -> {
                throw new IllegalStateException("I/O");
              };
    }
    bucket.objects.put(blobKey(2).replace(".5", ".4"), new byte[0]);
    List<String> before = List.copyOf(bucket.objects.keySet());
    assertThatThrownBy(() -> pass().expireOutputs(BEFORE_MS))
        .isInstanceOf(References.UnprovenException.class)
        .hasMessageStartingWith(id + " " + reason);
    server.damage = "";
    assertThatThrownBy(() -> pass().expireBlobs(BEFORE_MS))
        .hasMessageStartingWith(id + " " + reason);
    assertThat(bucket.objects).containsOnlyKeys(before);
  }

  @Test
  void aServerThatJoinsMeanwhileIsAskedToo() throws IOException {
    Server joining = new Server();
    joining.finished.put(1L, run(1, 1));
    server("n3").onRead = () -> servers.put("n4", joining);
    pass().expireBlobs(BEFORE_MS);
    assertThat(bucket.objects).containsKey(blobKey(1)).doesNotContainKey(blobKey(2));
  }

  @Test
  void aRunThatEndsDuringTheScanKeepsItsBlob() throws IOException {
    Server leader = server("n1");
    // Run 5 ends after the scan has passed its id.
    leader.finished.put(4L, run(4, 9));
    leader.live.put(5L, run(5, 1));
    leader.onRead =
        () -> {
          leader.finished.putAll(leader.live);
          leader.live.clear();
        };
    pass().expireBlobs(BEFORE_MS);
    assertThat(bucket.objects).containsKey(blobKey(1)).doesNotContainKey(blobKey(2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryDuringTheScanKeepsTheBlobOfAnExpiredRun(boolean ends) throws IOException {
    Server server = server("n2");
    server.finished.put(1L, run(1, 1));
    server.onRead =
        () -> {
          server.finished.remove(1L);
          (ends ? server.finished : server.live).put(10L, run(10, 1));
        };
    pass().expireBlobs(BEFORE_MS);
    assertThat(bucket.objects).containsKey(blobKey(1)).doesNotContainKey(blobKey(2));
  }

  @Test
  void rejectedDeletionDoesNotBlockOthers() {
    bucket.locked.addAll(List.of(outputKey(1), blobKey(1)));
    assertThatThrownBy(() -> pass().expireOutputs(BEFORE_MS)).hasMessageContaining("-r1-");
    assertThatThrownBy(() -> pass().expireBlobs(BEFORE_MS)).hasMessageContaining("locked");
    assertThat(bucket.objects).containsOnlyKeys("id/cluster", outputKey(1), blobKey(1));
  }

  @Test
  void manyKeysAreAskedInSeveralCalls() throws IOException {
    List<String> keys =
        IntStream.rangeClosed(0, OtherReferences.KEYS_PER_CALL)
            .mapToObj(Integer::toString)
            .toList();
    List<Integer> sizes = new ArrayList<>();
    var others =
        new OtherReferences(
            () -> List.of(new Member("n2", "n2")),
            (_, request) -> {
              sizes.add(request.getKeysCount());
              return FindUnusedResponse.newBuilder().addUnused(request.getKeys(0)).build();
            });
    assertThat(others.unused(keys)).containsExactly(keys.getFirst(), keys.getLast());
    assertThat(sizes).containsExactly(OtherReferences.KEYS_PER_CALL, 1);
  }
}
