package dev.signalbox.e2e.support;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.LogLine;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.Script;
import dev.signalbox.api.v1.SqlProgram;
import dev.signalbox.api.v1.TaskSpec;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Requests and fetch loops that many tests share. */
public final class Client {
  /** How long to wait for a run to end. It exceeds the default test timeout. */
  private static final long END_WITHIN_S = 1_200;

  private Client() {}

  public static RunRequest script(String name, String text) {
    TaskSpec task =
        TaskSpec.newBuilder().setName("main").setScript(Script.newBuilder().setText(text)).build();
    return RunRequest.newBuilder()
        .setSpec(JobSpec.newBuilder().setName(name).addTasks(task))
        .build();
  }

  public static RunRequest command(String name, String... argv) {
    TaskSpec task =
        TaskSpec.newBuilder()
            .setName("main")
            .setCommand(Command.newBuilder().addAllArgv(List.of(argv)))
            .build();
    return RunRequest.newBuilder()
        .setSpec(JobSpec.newBuilder().setName(name).addTasks(task))
        .build();
  }

  public static RunRequest document(String text) {
    return RunRequest.newBuilder()
        .setDocument(JobDocument.newBuilder().setText(text).setName("job"))
        .build();
  }

  public static RunRequest sql(String name, String text, String datasource) {
    TaskSpec task =
        TaskSpec.newBuilder()
            .setName("main")
            .setSql(SqlProgram.newBuilder().setText(text).setDatasource(datasource))
            .build();
    return RunRequest.newBuilder()
        .setSpec(JobSpec.newBuilder().setName(name).addTasks(task))
        .build();
  }

  /**
   * Fetches a run's output from the token to its end, retrying across server restarts. The last
   * response has the run's status.
   */
  public static Fetched fetchAll(TestServer server, String token) throws Exception {
    List<Response> responses = new ArrayList<>();
    String cursor = token;
    long end = System.nanoTime() + END_WITHIN_S * 1_000_000_000L;
    while (System.nanoTime() - end < 0) {
      try {
        FetchResponse page =
            server
                .api()
                .fetch(
                    FetchRequest.newBuilder()
                        .setToken(cursor)
                        .setWait(Duration.newBuilder().setSeconds(20))
                        .build());
        responses.addAll(page.getResponsesList());
        cursor = page.getToken();
        if (page.getEnd()) {
          return new Fetched(page, responses);
        }
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          throw e;
        }
        Thread.sleep(50);
      }
    }
    throw new AssertionError("no end of the run within " + END_WITHIN_S + " s");
  }

  /** All responses of a run, with the last page. */
  public record Fetched(FetchResponse last, List<Response> responses) {
    /** The first column of all rows, which are whole numbers. */
    public List<Long> numbers() {
      return responses.stream()
          .filter(Response::hasRow)
          .map(response -> response.getRow().getValues(0).getInt())
          .toList();
    }

    /** The run's final state, followed by its message if there is one. */
    public String end() {
      return (last.getJobStatus().getCode() + " " + last.getJobStatus().getMessage()).strip();
    }

    /** Whole lines. A line arrives in parts if its writer pauses in the middle of it. */
    public List<String> lines() {
      List<String> lines = new ArrayList<>();
      Map<Object, String> begun = new LinkedHashMap<>();
      for (Response response : responses.stream().filter(Response::hasLog).toList()) {
        LogLine part = response.getLog();
        Object stream = List.of(response.getTask(), response.getAttempt(), part.getStream());
        begun.merge(stream, part.getText(), String::concat);
        if (!part.getPartial()) {
          lines.add(begun.remove(stream));
        }
      }
      lines.addAll(begun.values());
      return lines;
    }
  }
}
