package dev.signalbox.e2e.chaos;

import com.google.errorprone.annotations.Immutable;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.DeleteValueRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListValuesRequest;
import dev.signalbox.api.v1.NewToken;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.api.v1.WhoAmIRequest;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.SecuredServer;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The reads and writes of {@link ChaosHistory}. Their sequential specifications are in
 * testing/e2e/linearizability.
 */
enum ChaosWorkload {
  /**
   * Sets and deletes variables. Reads far outnumber writes, because a write that is applied twice
   * is detected only if reads observe both applications.
   */
  VARIABLE(new Pace(2, 400, 30, 50), "set", "delete"),
  JOB(new Pace(1, 700, 200, 30), "apply", "pause", "resume"),
  /**
   * Creates and revokes API tokens. A read uses the token, so reads are paced to stay below the
   * servers' rate limit of 50 rejected tokens a second.
   */
  TOKEN(new Pace(1, 1_000, 120, 1), "create", "revoke"),
  RUN(new Pace(1, 2_000, 120, 1), "submit", "cancel");

  static final String READ = "read";
  static final String ABSENT = "absent";
  private static final String CANCEL_REASON = "cancelled by the chaos test";

  /** The clients of one server: some writers and one reader, with their mean pauses. */
  @Immutable
  record Pace(int writers, int writePauseMs, int readPauseMs, int writesPerKey) {}

  /** A variable, job, token or run under test. The server assigns id and token on creation. */
  static final class Key {
    final String name;
    private volatile String id = "";
    private volatile String token = "";

    Key(String name) {
      this.name = name;
    }
  }

  /**
   * One API call.
   *
   * @param value the value to record if the outcome is unknown
   * @param token sent instead of the admin's token, unless empty
   * @param send makes the call, and returns the value to record
   */
  record Call(String name, String value, String token, Function<Channel, String> send) {
    private static Call write(String name, String value, Consumer<Channel> send) {
      return new Call(
          name,
          value,
          "",
          channel -> {
            send.accept(channel);
            return value;
          });
    }

    private static Call read(Function<Channel, String> send) {
      return new Call(READ, "", "", send);
    }
  }

  private final Pace pace;
  private final String writes;

  ChaosWorkload(Pace pace, String... writes) {
    this.pace = pace;
    this.writes = String.join(" ", writes);
  }

  Pace pace() {
    return pace;
  }

  List<String> callNames() {
    return List.of((READ + " " + writes).split(" ", -1));
  }

  Call create(Key key, int unique, ChaosWitness witness) {
    return switch (this) {
      case VARIABLE -> set(key, unique);
      case JOB -> {
        var document = Client.document("name: " + key.name + "\nscript: exit").getDocument();
        var request = ApplyJobsRequest.newBuilder().addDocuments(document).build();
        yield Call.write(
            "apply", "active", to -> JobServiceGrpc.newBlockingStub(to).apply(request));
      }
      case TOKEN -> Call.write("create", "valid", to -> createToken(key, to));
      case RUN -> {
        ChaosJob job = ChaosJob.RECORDED;
        var request = Client.document(job.document(job.jobName(unique), witness));
        yield Call.write(
            "submit",
            "QUEUED",
            to -> key.id = SignalboxGrpc.newBlockingStub(to).run(request).getId());
      }
    };
  }

  Call write(Key key, int unique) {
    return switch (this) {
      case VARIABLE -> Chaos.CLIENT_RANDOM.nextInt(5) == 0 ? delete(key) : set(key, unique);
      case JOB -> {
        boolean resume = Chaos.CLIENT_RANDOM.nextBoolean();
        var request = PauseJobRequest.newBuilder().setJob(key.name).setResume(resume).build();
        yield Call.write(
            resume ? "resume" : "pause",
            resume ? "active" : "paused",
            to -> JobServiceGrpc.newBlockingStub(to).pause(request));
      }
      case TOKEN -> {
        var request = RevokeTokenRequest.newBuilder().setId(key.id).build();
        yield Call.write(
            "revoke", "revoked", to -> AuthGrpc.newBlockingStub(to).revokeToken(request));
      }
      case RUN -> {
        var request = CancelRequest.newBuilder().setRun(key.id).setReason(CANCEL_REASON).build();
        yield new Call(
            "cancel", "", "", to -> state(SignalboxGrpc.newBlockingStub(to).cancel(request)));
      }
    };
  }

  Call read(Key key) {
    return switch (this) {
      case VARIABLE -> Call.read(to -> readVariable(key, to));
      case JOB -> {
        var request = GetJobRequest.newBuilder().setJob(key.name).build();
        yield Call.read(
            to ->
                JobServiceGrpc.newBlockingStub(to).get(request).getPaused() ? "paused" : "active");
      }
      case TOKEN -> new Call(READ, "", key.token, ChaosWorkload::useToken);
      case RUN -> Call.read(to -> readRun(key, to));
    };
  }

  /**
   * Creates a call that sets a variable. Each variable gets its own namespace, because the API can
   * read variables only by listing a whole namespace.
   */
  private static Call set(Key key, int value) {
    var request =
        SetValueRequest.newBuilder().setName(key.name + "/x").setValue("" + value).build();
    return Call.write(
        "set", "" + value, to -> VariableServiceGrpc.newBlockingStub(to).set(request));
  }

  private static Call delete(Key key) {
    var request = DeleteValueRequest.newBuilder().setName(key.name + "/x").build();
    return Call.write(
        "delete", ABSENT, to -> VariableServiceGrpc.newBlockingStub(to).delete(request));
  }

  private static String readVariable(Key key, Channel to) {
    var request = ListValuesRequest.newBuilder().setNamespace(key.name).build();
    var values = VariableServiceGrpc.newBlockingStub(to).list(request).getValuesList();
    return values.isEmpty() ? ABSENT : values.getFirst().getValue();
  }

  private static void createToken(Key key, Channel to) {
    var request = SecuredServer.request(key.name, "editor:token-use").build();
    NewToken created = AuthGrpc.newBlockingStub(to).createToken(request);
    key.id = created.getInfo().getId();
    key.token = created.getToken();
  }

  /**
   * Tests the token with a read or a write. Servers check a read's token after catching up with the
   * leader, and a write's when its log entry is applied.
   */
  private static String useToken(Channel to) {
    try {
      if (Chaos.CLIENT_RANDOM.nextBoolean()) {
        var _ = AuthGrpc.newBlockingStub(to).whoAmI(WhoAmIRequest.getDefaultInstance());
      } else {
        var request = SetValueRequest.newBuilder().setName("token-use/x").build();
        var _ = VariableServiceGrpc.newBlockingStub(to).set(request);
      }
      return "valid";
    } catch (StatusRuntimeException e) {
      String text = String.valueOf(e.getStatus().getDescription());
      if (!text.matches("SB-AUTH-401.*(was revoked|is unknown).*")) {
        throw e;
      }
      return text.contains("was revoked") ? "revoked" : ABSENT;
    }
  }

  /**
   * Reads a run's state. Uses both the Status and the Get RPC, because they take different code
   * paths in the server.
   */
  private static String readRun(Key key, Channel to) {
    var api = SignalboxGrpc.newBlockingStub(to);
    GetRequest request = GetRequest.newBuilder().setRun(key.id).build();
    if (Chaos.CLIENT_RANDOM.nextBoolean()) {
      return state(api.get(request));
    }
    JobStatus status = api.status(request);
    return state(status.getCode().name().replace("PENDING", "QUEUED"), status.getMessage());
  }

  private static String state(Run run) {
    return state(run.getState(), run.getMessage());
  }

  private static String state(String state, String message) {
    return state.equals("RUNNING") && message.contains(CANCEL_REASON) ? "STOPPING" : state;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
