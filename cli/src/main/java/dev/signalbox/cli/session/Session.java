package dev.signalbox.cli.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.cli.connect.Credentials;
import dev.signalbox.cli.connect.Failures;
import dev.signalbox.cli.connect.Link;
import dev.signalbox.cli.connect.OldServer;
import dev.signalbox.cli.connect.RemoteEndpoint;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.local.AddressFile;
import dev.signalbox.cli.local.LocalServer;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.TraceContext;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** One command's link to the server that its options name. */
public final class Session implements AutoCloseable {
  /** The deadline for a resent submission is shorter, because the first try has waited. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(15);

  private static final Duration JOBS_TIME = Duration.ofMinutes(3);

  private final Link link;
  private final Optional<Path> local;
  private final Optional<RemoteEndpoint> remote;
  private final String options;
  private final String traceparent;

  private Session(
      ProcessContext context,
      Link link,
      Optional<Path> local,
      Optional<RemoteEndpoint> remote,
      String options) {
    this.traceparent = context.variable(TraceContext.VARIABLE, "");
    this.link = link;
    this.local = local;
    this.remote = remote;
    this.options = options;
  }

  public static Session open(ProcessContext context, TargetOptions options) {
    return open(context, options, text -> say(context, text));
  }

  /** Omits notices about slow starts or lost connections, which cron would send as mail. */
  public static Session openQuietly(ProcessContext context, TargetOptions options) {
    return open(context, options, _ -> {});
  }

  private static Session open(
      ProcessContext context, TargetOptions options, Consumer<String> notices) {
    Optional<Target> target = Target.of(context, options);
    String named = options.context == null ? "" : "--context " + quoted(options.context) + " ";
    if (target.isPresent()) {
      RemoteEndpoint remote = target.get().endpoint();
      named += options.server == null ? "" : "--server " + remote.describe() + " ";
      return new Session(
          context, new Link(remote, notices), Optional.empty(), Optional.of(remote), named);
    }
    Path dataDir = dataDir(context, options);
    if (options.needsExistingCluster() && LocalServer.isUnused(dataDir)) {
      // Starting a server would create a new cluster in this directory, so a server started there
      // later could not join an existing one.
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.CLUSTER_SERVER_STOPPED,
          "no server has run on "
              + dataDir
              + " yet; start it first, or use --server. For a single new server, run: signalbox auth init");
    }
    LocalServer server = new LocalServer(dataDir, context.nodes(), notices);
    named += options.dataDir == null ? "" : "--data-dir " + quoted(dataDir.toString()) + " ";
    return new Session(
        context, new Link(server, notices), Optional.of(dataDir), Optional.empty(), named);
  }

  /** Connects to the given servers, ignoring options and environment variables. */
  public static Session open(ProcessContext context, RemoteEndpoint remote) {
    return new Session(
        context,
        new Link(remote, text -> say(context, text)),
        Optional.empty(),
        Optional.of(remote),
        "");
  }

  public static void say(ProcessContext context, String text) {
    context.terminal().printErr("signalbox: " + text + "\n");
    context.terminal().flush();
  }

  /** The absolute path of the local server's data directory. */
  public static Path dataDir(ProcessContext context, TargetOptions options) {
    Path given = options.dataDir;
    if (given == null) {
      String home = context.variable("HOME", System.getProperty("user.home", "."));
      given =
          Path.of(context.variable("SIGNALBOX_DATA_DIR", Path.of(home, ".signalbox").toString()));
    }
    if (given.toString().isBlank()) {
      // An empty path would make the current directory the server's data directory.
      throw CliException.usage(
          ErrorCode.CLI_INVALID_VALUE,
          "--data-dir is empty; specify a directory, or omit the option");
    }
    return context.directory().resolve(given).normalize();
  }

  /** Quotes text for a shell, because a data directory's name may contain spaces. */
  private static String quoted(String text) {
    boolean plain = text.matches("[A-Za-z0-9_./+:@%-]+");
    return plain ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** The options that select this server, for command lines that are suggested to the user. */
  public String options() {
    return options;
  }

  public Link link() {
    return link;
  }

  /** Whether this session uses the local server, which the CLI may restart. */
  public boolean isLocal() {
    return local.isPresent();
  }

  /**
   * Returns the server's data directory if the server runs on this machine. A loopback address may
   * be a tunnel, so the directory must exist here and belong to this server.
   */
  public Optional<Path> dataDirHere() {
    return local.or(() -> remote.filter(RemoteEndpoint::loopback).flatMap(this::dataDirHere));
  }

  private Optional<Path> dataDirHere(RemoteEndpoint server) {
    ServerInfo info;
    try {
      info = serverInfo();
    } catch (CliException e) {
      if (!e.is(ErrorCode.FORBIDDEN)) {
        throw e;
      }
      // The caller may not read the server's info, so treat the server as remote. If the command
      // itself is denied too, its own error names the required role.
      return Optional.empty();
    }
    return Optional.of(info.getDataDir())
        .filter(text -> !text.isEmpty())
        .map(Path::of)
        .filter(
            dir -> AddressFile.alive(dir).filter(at -> server.hasPort(at.getPort())).isPresent());
  }

  /** Whether the server has TLS, and so may have namespace policies. */
  public boolean isSecured() {
    return local
        .map(Credentials::ofDataDir)
        .or(() -> remote.map(RemoteEndpoint::credentials))
        .orElseThrow()
        .usesTls();
  }

  /** Whether the server runs the first release, which does not support clusters. */
  public boolean isFirstRelease() {
    return call(stub -> OldServer.isFirstRelease(stub.getChannel()));
  }

  /** Submits a run once. If the response is lost, it is resent with the same request id. */
  public Job submit(RunRequest given) {
    RunRequest request = given.toBuilder().setTraceparent(traceparent).build();
    AtomicBoolean open = new AtomicBoolean();
    try {
      return call(stub -> run(stub, request, open));
    } catch (CliException e) {
      if (!request.getJob().isEmpty() && e.is(ErrorCode.JOB_NOT_FOUND)) {
        throw new CliException(e.exitCode(), e.line() + "; no local file has this name either", e);
      }
      if (!open.get()) {
        throw OldServer.explainValidJob(e, link.describe());
      }
    }
    try {
      return link.call(RetryPeriod.ANSWER_LOST, ANSWER_TIME, stub -> stub.run(request));
    } catch (CliException e) {
      throw Failures.open(e, link.describe(), request.getRequestId());
    }
  }

  /** Tries the submission, and sets {@code open} if a failure leaves its outcome unknown. */
  private static Job run(
      SignalboxGrpc.SignalboxBlockingStub stub, RunRequest request, AtomicBoolean open) {
    try {
      return stub.run(request);
    } catch (StatusRuntimeException e) {
      if (Failures.isOutcomeUnknown(e)) {
        open.set(true);
      }
      throw e;
    }
  }

  /** Makes a call, which may be retried. */
  public <T> T call(Function<SignalboxGrpc.SignalboxBlockingStub, T> call) {
    return link.call(retryPeriod(), call);
  }

  /** Calls the job service with a longer deadline, because there may be thousands of jobs. */
  public <T> T jobs(Function<JobServiceGrpc.JobServiceBlockingStub, T> call) {
    return of(JobServiceGrpc::newBlockingStub, call);
  }

  /** Calls a unary method of any service. The call may be repeated. */
  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return link.call(
        retryPeriod(),
        JOBS_TIME,
        stub ->
            ClientCalls.blockingUnaryCall(
                stub.getChannel(), method, stub.getCallOptions(), request));
  }

  /** Calls a list method, which has page_token and next_page_token, and joins all pages. */
  public <Q extends Message, A extends Message, T> List<T> list(
      MethodDescriptor<Q, A> method, Q request, Function<A, List<T>> items) {
    return items.apply(joinPages(request, each -> call(method, each)));
  }

  /** Returns one response with the items of all pages. */
  @SuppressWarnings("unchecked") // A message's builder builds the same type.
  public static <Q extends Message, A extends Message> A joinPages(Q request, Function<Q, A> call) {
    FieldDescriptor token = request.getDescriptorForType().findFieldByName("page_token");
    Message.Builder all = call.apply(request).toBuilder();
    FieldDescriptor next = all.getDescriptorForType().findFieldByName("next_page_token");
    while (!all.getField(next).equals("")) {
      Q following = (Q) request.toBuilder().setField(token, all.getField(next)).build();
      all.clearField(next).mergeFrom(call.apply(following));
    }
    return (A) all.build();
  }

  /** Calls another gRPC service of the server. The call may be retried. */
  public <S extends AbstractBlockingStub<S>, T> T of(
      Function<Channel, S> stubs, Function<S, T> call) {
    return link.call(
        retryPeriod(),
        JOBS_TIME,
        stub ->
            call.apply(
                stubs.apply(stub.getChannel()).withDeadline(stub.getCallOptions().getDeadline())));
  }

  public ServerInfo serverInfo() {
    return call(stub -> stub.getServerInfo(GetServerInfoRequest.getDefaultInstance()));
  }

  /** Fetches a run by its id or token, or the latest run of a job by its full name. */
  public Run getRun(String run) {
    GetRequest request = GetRequest.newBuilder().setRun(run).build();
    return call(stub -> stub.get(request));
  }

  public RetryPeriod retryPeriod() {
    if (isLocal()) {
      return RetryPeriod.LOCAL;
    }
    return link.repeatsWrites() ? RetryPeriod.BULK : RetryPeriod.NONE;
  }

  /**
   * Makes the later calls continue across an election, for a command that changes many things. Each
   * of its writes must be safe to send twice.
   */
  public Session bulk() {
    link.repeatWrites();
    return this;
  }

  @Override
  public void close() {
    link.close();
  }
}
