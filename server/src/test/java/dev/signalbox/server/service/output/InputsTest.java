package dev.signalbox.server.service.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.InputResponse;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class InputsTest {
  private final FakeReplica engine = new FakeReplica();
  private final Services service =
      engine.service(ServiceLimits.DEFAULT, task -> Thread.startVirtualThread(task));

  @Test
  void chunkReachesItsTaskAndTheResponseHasTheNextOffset() throws Exception {
    RunId run = begun(TaskSpec.of("t", new Action.Command(List.of("cat"))).withInput());
    assertThat(send(part(run, 5, "abc")))
        .isEqualTo(InputResponse.newBuilder().setOffset(8).build());
    InputPart got = engine.inputs.getFirst();
    assertThat(new String(got.data(), java.nio.charset.StandardCharsets.US_ASCII)).isEqualTo("abc");
    assertThat(send(part(run, 8, "").toBuilder().setEnd(true).build()).getClosed()).isTrue();
  }

  @Test
  void inputWaitsForTheTaskToStart() throws Exception {
    RunId run = submitted(TaskSpec.of("t", new Action.Command(List.of("cat"))).withInput());
    CompletableFuture<InputResponse> answer =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return send(part(run, 0, "abc"));
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            },
            Thread::startVirtualThread);
    engine.begin(run);
    assertThat(answer.get().getOffset()).isEqualTo(3);
  }

  @Test
  void finishedRunAcceptsNoInput() throws Exception {
    RunId run = begun(TaskSpec.of("t", new Action.Command(List.of("cat"))).withInput());
    engine.finish(run, RunState.SUCCEEDED, "");
    assertThat(send(part(run, 7, "abc")))
        .isEqualTo(InputResponse.newBuilder().setOffset(7).setClosed(true).build());
    assertThat(engine.inputs).isEmpty();
  }

  @Test
  void invalidInputIsRejected() {
    RunId deaf = begun(TaskSpec.of("t", new Action.Command(List.of("cat"))));
    assertThat(rejection(part(deaf, 0, "abc")))
        .startsWith("SB-INPUT-400: the task of run r1 does not accept input");
    RunId run = begun(TaskSpec.of("t", new Action.Command(List.of("cat"))).withInput());
    assertThat(rejection(part(run, 0, "x".repeat(InputPart.BYTES_MAX + 1))))
        .startsWith("SB-REQUEST-400")
        .contains("65536");
    assertThat(rejection(part(run, -1, "x"))).startsWith("SB-REQUEST-400");
  }

  @Test
  void sessionsAreListedOnlyIfTheyAreWanted() {
    TaskSpec task = TaskSpec.of("t", new Action.Sql("select 1", "default")).withInput();
    submitted(TaskSpec.of("t", new Action.Command(List.of("cat"))));
    engine.submitted(new Submission(JobSpec.of("prompt", task), Map.of(), 0, 0, Cause.SESSION, ""));
    assertThat(listed(false)).containsExactly("r1");
    assertThat(listed(true)).containsExactly("r2", "r1");
  }

  private List<String> listed(boolean sessions) {
    ListRequest request = ListRequest.newBuilder().setSessions(sessions).build();
    return service.runs().list(Caller.ANONYMOUS, request, Sizing.PROTOBUF).getRunsList().stream()
        .map(Run::getId)
        .toList();
  }

  private RunId submitted(TaskSpec task) {
    return engine.submitted(Submission.of(JobSpec.of("j", task)));
  }

  private RunId begun(TaskSpec task) {
    RunId run = submitted(task);
    engine.begin(run);
    return run;
  }

  private static InputRequest part(RunId run, long offset, String text) {
    return InputRequest.newBuilder()
        .setRun(run.toString())
        .setOffset(offset)
        .setData(ByteString.copyFromUtf8(text))
        .build();
  }

  private InputResponse send(InputRequest request) throws InterruptedException {
    return service.fetches().input(Caller.ANONYMOUS, request, new Presence());
  }

  private String rejection(InputRequest request) {
    ServiceException e = catchThrowableOfType(ServiceException.class, () -> send(request));
    return e.code() + ": " + e.text();
  }
}
