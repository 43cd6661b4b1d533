package dev.signalbox.server.service.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.store.output.OutputSource;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HiddenLinesTest {
  private static final int REPORTS = 20;

  private final FakeReplica replica = new FakeReplica();
  private int written;
  private int read;

  @Test
  void aWaitingFetchReadsEachReportOfAStepOnce() throws Exception {
    Action python = new Action.Python(Map.of("target", "a:b"), Map.of());
    RunId id = replica.submitted(Submission.of(JobSpec.of("job", TaskSpec.of("t", python))));
    replica.assign(id, 0);
    TokenCodec tokens = new TokenCodec(new byte[32]);
    RunFinder runs = new RunFinder(replica, replica, tokens);
    var request =
        FetchRequest.newBuilder().setToken(tokens.encode(Token.start(id, replica.run(id).index())));
    request.setToken(fetch(runs, replica, request).getToken()).setWait(Durations.fromSeconds(30));

    FetchResponse page = fetch(runs, growing(id), request);

    assertThat(page.getResponsesList().getFirst().getLog().getText()).isEqualTo("done");
    assertThat(read).isEqualTo(REPORTS + 1);
  }

  private static FetchResponse fetch(
      RunFinder runs, OutputSource output, FetchRequest.Builder request) throws Exception {
    return new Fetching(runs, output, ServiceLimits.DEFAULT)
        .fetch(request.build(), new Presence(), Sizing.PROTOBUF);
  }

  /** An output that gets its next line whenever a reader has reached its end. */
  private OutputSource growing(RunId id) {
    return (OutputSource)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {OutputSource.class},
            (_, method, arguments) -> {
              Object result = method.invoke(replica, arguments);
              if (method.getName().equals("read") && result instanceof List<?> frames) {
                read += frames.size();
                if (frames.isEmpty() && written <= REPORTS) {
                  String line =
                      written++ < REPORTS
                          ? "[a] :: RUNNING step 2027-01-01T00:00:00.000Z 0ms step \n"
                          : "done\n";
                  replica.write(id, 0, 1, new Frame.Log(StreamKind.STDOUT, line.getBytes(UTF_8)));
                }
              }
              return result;
            });
  }
}
