package dev.signalbox.armada.server;

import com.google.common.base.Suppliers;
import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.v1.ArmadaFigures;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsResponse;
import dev.signalbox.api.v1.OperationRule;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.armada.ArmadaCaller;
import dev.signalbox.armada.ArmadaConfig;
import dev.signalbox.armada.ArmadaConfig.Login;
import dev.signalbox.armada.ArmadaJobs;
import dev.signalbox.armada.ArmadaMethods;
import dev.signalbox.armada.ArmadaProbe;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.extension.ApiExtension;
import dev.signalbox.server.platform.ServerContext;
import dev.signalbox.server.platform.config.ArmadaKeys;
import dev.signalbox.server.platform.config.PasswordReference;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Page;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** The handlers and metrics of the Armada APIs. */
record ArmadaServices(ArmadaJobs jobs) implements ApiExtension.Handlers {

  static ArmadaServices open(ArmadaKeys keys, ApiExtension.Host host) throws IOException {
    ServerContext context = host.context();
    ArmadaJobs jobs =
        ArmadaJobs.open(
            config(keys),
            context.dataDir().root().resolve("armada.db"),
            new ArmadaPeers(host.others()));
    context.closing().add("armada", jobs);
    context.metrics().add(scrape -> metrics(jobs.figures(), scrape));
    return new ArmadaServices(jobs);
  }

  public static void ping(ArmadaKeys keys, Duration timeout) throws IOException {
    ArmadaProbe.ping(config(keys), timeout);
  }

  private static ArmadaConfig config(ArmadaKeys keys) throws IOException {
    return new ArmadaConfig(
        keys.target().toString(),
        keys.tls(),
        keys.ca(),
        login(keys),
        keys.retention(),
        keys.streams(),
        keys.jobs());
  }

  private static Login login(ArmadaKeys keys) throws IOException {
    if (!keys.tokenCommand().isEmpty()) {
      return new Login.Token(keys.tokenCommand());
    }
    if (keys.user().isEmpty()) {
      return new Login.None();
    }
    try {
      String reference = keys.password().orElseThrow(() -> new IOException("it is not set"));
      String password = PasswordReference.read(reference, System::getenv);
      String user = keys.user().get();
      return keys.tokenService().isPresent()
          ? new Login.Client(keys.tokenService().get(), user, password, keys.tokenScope())
          : new Login.Basic(user, password);
    } catch (IOException e) {
      throw new CodedIOException(
          ErrorCode.ARMADA_CREDENTIALS_UNREADABLE, "armada.password: " + e.getMessage(), e);
    }
  }

  @Override
  public void register(OperationTable table) {
    table.blocking(
        ArmadaGrpc.getGetJobsMethod(),
        (caller, request) -> {
          request.getQueriesList().forEach(query -> viewer(caller).require(query.getQueue()));
          return checked(() -> jobs.getJobs(request));
        });
    table.blocking(
        ArmadaGrpc.getListJobSetsMethod(),
        (caller, request) -> visible(jobs, request, viewer(caller)));
    table.blocking(
        ArmadaGrpc.getForgetJobSetMethod(),
        (caller, request) -> {
          new QueueAccess(caller, Role.ADMIN).require(request.getQueue());
          return checked(() -> jobs.forgetJobSet(request));
        });
    table.add(
        JobServiceGrpc.getGetJobStatusMethod(),
        new Handler.Raw<>(
            caller -> ServerCalls.asyncUnaryCall(jobs.jobService(viewer(caller))::getJobStatus)));
    table.add(
        JobServiceGrpc.getHealthMethod(),
        new Handler.Raw<>(
            caller -> ServerCalls.asyncUnaryCall(jobs.jobService(viewer(caller))::health)));
    table.raw(jobs.follow());
    ArmadaMethods.POLLED.forEach(name -> table.add(relay(jobs, name).orElseThrow()));
    table.fallback(name -> relay(jobs, name));
  }

  private static QueueAccess viewer(Caller caller) {
    return new QueueAccess(caller, Role.VIEWER);
  }

  /** Filters the list by the caller's queues. Totals are shown only with access to all queues. */
  private static ListArmadaJobSetsResponse visible(
      ArmadaJobs jobs, ListArmadaJobSetsRequest request, QueueAccess access) {
    int size = ListQueries.pageSize(request.getPageSize(), Page.WHOLE);
    var page = jobs.listJobSets(access::allowedIn, request.getPageToken(), size);
    return access.allowedIn(ArmadaCaller.EVERY_QUEUE)
        ? page
        : page.toBuilder().clearFigures().build();
  }

  private static Optional<OperationTable.Entry<?, ?>> relay(ArmadaJobs jobs, String name) {
    Supplier<Operation> operation = Suppliers.memoize(() -> relayed(name));
    Handler.Raw<byte[], byte[]> handler =
        new Handler.Raw<>(
            caller ->
                jobs.armadaMethods()
                    .handler(new QueueAccess(caller, operation.get().role().orElse(Role.VIEWER))));
    return ArmadaMethods.named(name)
        .map(method -> new OperationTable.Entry<>(method, operation, handler));
  }

  /** Methods that our .proto file lacks need the admin role, as their effects are unknown. */
  private static Operation relayed(String name) {
    return dev.signalbox.api.armada.Api.getDescriptor().getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .map(Operation::of)
        .filter(operation -> operation.name().equals(name))
        .findFirst()
        .orElseGet(
            () ->
                new Operation(
                    name,
                    OperationRule.newBuilder()
                        .setPermission(Permission.PERMISSION_ADMIN)
                        .setWaitsForStart(true)
                        .build(),
                    null));
  }

  private static <T> T checked(Callable<T> call) throws Exception {
    try {
      return call.call();
    } catch (IllegalArgumentException e) {
      throw ServiceException.of(ErrorCode.Status.INVALID, String.valueOf(e.getMessage()));
    }
  }

  private static void metrics(ArmadaFigures figures, Scrape scrape) {
    scrape.gauge("signalbox_armada_jobs", "Armada's jobs in memory.", figures.getJobs());
    scrape.gauge(
        "signalbox_armada_streams", "Job sets with an open event stream.", figures.getStreams());
    scrape.counter(
        "signalbox_armada_stream_failures_total",
        "Event streams that ended unexpectedly.",
        figures.getStreamFailures());
    scrape.counter(
        "signalbox_armada_events_total", "Events received from Armada.", figures.getEvents());
    scrape.gauge(
        "signalbox_armada_event_age_seconds",
        "Age of the last event on arrival.",
        figures.getEventAgeSeconds());
    scrape.counter(
        "signalbox_armada_answered_total",
        "Requests answered from the cache.",
        figures.getAnswered());
    scrape.counter(
        "signalbox_armada_passed_on_total", "Requests forwarded to Armada.", figures.getPassedOn());
  }

  @Override
  public void endWaits() {
    jobs.wake();
  }
}
