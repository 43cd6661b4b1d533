package dev.signalbox.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.sun.management.ThreadMXBean;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.ops.metrics.StateMetrics;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of many queues, pools, namespaces, connections and tasks. */
class LargeClusterReadsTest {
  private static final FakeReplica FEW = cluster(60);
  private static final FakeReplica MANY = cluster(1_100);

  /** Run r1 has many tasks, and fills the queue that r2 waits in. */
  private static FakeReplica cluster(int count) {
    var replica = new FakeReplica();
    List<Command> commands = new ArrayList<>();
    var worker = new WorkerId("w1");
    commands.add(new QueueCommand.RegisterWorker(worker, 1));
    commands.add(new QueueCommand.SetQueue("default", 1));
    List<TaskSpec> tasks =
        IntStream.range(0, count)
            .mapToObj(n -> TaskSpec.of("t" + n, new Action.Script("x")))
            .toList();
    for (int n = 0; n < count; n++) {
      var run =
          Submission.of(
              new JobSpec(
                  "team" + n + "/job",
                  Map.of(),
                  "default",
                  0,
                  n == 0 ? tasks : tasks.subList(0, 1)));
      commands.add(new RunCommand.SubmitRun(run));
      replica.submitted(run);
      commands.add(new QueueCommand.SetQueue("q" + n, 1));
      commands.add(new QueueCommand.SetPool("p" + n, 1));
      String source =
          new StoredSource("postgresql://db/x", "", "", true, "database", Map.of()).text();
      commands.add(new ValueCommand.ShareValue(SharedValue.Kind.DATA_SOURCE, "db" + n, source, ""));
    }
    commands.add(new AttemptCommand.AssignAttempt(new RunId(1), 0, 1, worker));
    commands.forEach(
        each ->
            assertThat(replica.apply(each).toCompletableFuture().join())
                .isInstanceOf(Decision.Accepted.class));
    return replica;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Signalbox/Why run: 'r1'",
        "Signalbox/Why run: 'r2'",
        "LimitService/ListQueues ",
        "LimitService/ListPools ",
        "LimitService/ListNamespaces "
      })
  void aCallHoldsTheLockNoLongerInALargeCluster(String line) {
    String[] words = line.split(" ", 2);
    assertLockIsHeldBriefly(
        replica -> assertThat(items(call(replica, words[0], words[1]))).isNotEmpty());
  }

  @Test
  void metricsHoldTheLockNoLongerInALargeCluster() {

    assertLockIsHeldBriefly(
        replica -> new StateMetrics(replica::read, () -> 0).collect(new Scrape(1_000)));
  }

  private static void assertLockIsHeldBriefly(Consumer<FakeReplica> read) {
    assertThat(bytesUnderLock(MANY, read)).isLessThan(3 * bytesUnderLock(FEW, read));
  }

  /** The most bytes that one view allocates. They do not depend on the machine's load. */
  private static long bytesUnderLock(FakeReplica replica, Consumer<FakeReplica> read) {
    var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    read.accept(replica); // Loads classes.
    long[] most = {0};
    replica.aroundViews =
        view -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          view.run();
          most[0] = Math.max(most[0], threads.getCurrentThreadAllocatedBytes() - before);
        };
    read.accept(replica);
    replica.aroundViews = Runnable::run;
    return most[0] + 100;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LimitService/ListNamespaces",
        "ConnectionService/ListConnections",
        "DataSourceService/ListDataSources"
      })
  void aListIsWholeWithoutAPageSizeAndItsPagesAddUpToIt(String method) {
    Message whole = call(MANY, method, "");
    var next = whole.getDescriptorForType().findFieldByName("next_page_token");
    Message.Builder joined = whole.newBuilderForType();
    do {
      Message page =
          call(MANY, method, "page_size: 400 page_token: '" + joined.getField(next) + "'");
      assertThat(items(page)).hasSizeBetween(1, 400);
      joined.clearField(next).mergeFrom(page);
    } while (!joined.getField(next).equals(""));

    assertThat(items(whole)).hasSizeGreaterThan(1_100);
    assertThat(joined.build()).isEqualTo(whole);
  }

  private static List<?> items(Message response) {
    return (List<?>)
        response.getField(
            response.getDescriptorForType().getFields().stream()
                .filter(field -> field.isRepeated())
                .findFirst()
                .orElseThrow());
  }

  private static Message call(FakeReplica replica, String method, String request) {
    return (Message)
        call(
            replica.service(ServiceLimits.DEFAULT, Runnable::run).operations().entries().stream()
                .filter(entry -> entry.method().getFullMethodName().endsWith("." + method))
                .findFirst()
                .orElseThrow(),
            request);
  }

  @SuppressWarnings("unchecked") // The request is built from the method's own prototype.
  private static <A, B> B call(OperationTable.Entry<A, B> entry, String text) {
    var prototype = (PrototypeMarshaller<A>) entry.method().getRequestMarshaller();
    Message.Builder request =
        ((Message) Objects.requireNonNull(prototype.getMessagePrototype())).toBuilder();
    var context = new CallContext(Caller.ANONYMOUS, new Presence(), Sizing.PROTOBUF, Runnable::run);
    try {
      TextFormat.merge(text, request);
      return ((Handler.Unary<A, B>) entry.handler())
          .handle(context, (A) request.build())
          .toCompletableFuture()
          .join();
    } catch (Exception e) {
      throw new AssertionError(entry.method().getFullMethodName() + ": " + e, e);
    }
  }
}
