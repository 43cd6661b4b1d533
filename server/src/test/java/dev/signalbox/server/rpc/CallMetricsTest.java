package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.server.platform.metrics.Scrape;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallMetricsTest {
  private static final int SERIES_MAX = 1_000;
  private static final ServiceDescriptor SIGNALBOX = serviceBeside(RunRequest.getDefaultInstance());

  private final CallMetrics metrics = new CallMetrics(SERIES_MAX);
  private final Dispatcher dispatcher =
      new RecordedCalls().dispatcher(new Gate(ServiceLimits.DEFAULT));

  @BeforeEach
  void observe() {
    dispatcher.observe(metrics);
  }

  private static ServiceDescriptor serviceBeside(Message request) {
    return request.getDescriptorForType().getFile().getServices().getFirst();
  }

  private static Operation operation(ServiceDescriptor service, String method) {
    return Operation.of(service.findMethodByName(method));
  }

  private void call(Operation operation, Message request, Status.Code outcome) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    Arrival arrival =
        new Arrival("grpc", new PeerConnection(address, address, null), _ -> Optional.empty());
    Dispatcher.Call call = dispatcher.begin(operation, arrival);
    call.received(request);
    call.end(outcome);
  }

  private List<String> series() {
    Scrape scrape = new Scrape(SERIES_MAX);
    metrics.collect(scrape);
    return scrape.text().lines().filter(line -> !line.startsWith("#")).toList();
  }

  private long sum(String prefix) {
    return series().stream()
        .filter(line -> line.startsWith(prefix))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Test
  void streamsAndLongPollsAreCountedButNotTimed() {
    var fetch = FetchRequest.newBuilder().setWait(Durations.fromMillis(5)).build();
    var jobs = ArmadaJobsRequest.newBuilder().setWait(Durations.fromSeconds(5)).build();
    var log = ReadLogRequest.newBuilder().setWaitSeconds(5).build();
    call(operation(SIGNALBOX, "Watch"), FetchRequest.getDefaultInstance(), Status.Code.OK);
    call(operation(SIGNALBOX, "Fetch"), fetch, Status.Code.OK);
    call(operation(serviceBeside(jobs), "GetJobs"), jobs, Status.Code.OK);
    call(operation(serviceBeside(log), "ReadLog"), log, Status.Code.OK);
    assertThat(sum("signalbox_calls_total")).isEqualTo(4);
    assertThat(sum("signalbox_call_duration_seconds_count")).isZero();

    call(operation(SIGNALBOX, "Fetch"), FetchRequest.getDefaultInstance(), Status.Code.OK);

    String labels =
        "{operation=\"signalbox.v1.Signalbox/Fetch\",outcome=\"OK\",protocol=\"grpc\"} ";
    assertThat(series())
        .contains(
            "signalbox_calls_total" + labels + 2,
            "signalbox_call_duration_seconds_count" + labels + 1);
  }

  @Test
  void methodNamesThatClientsInventShareOneLabel() {
    for (int n = 0; n < 100; n++) {
      Operation relayed = Operation.of("api.Submit/Made" + n, Permission.PERMISSION_ADMIN);
      call(relayed, Empty.getDefaultInstance(), Status.Code.UNIMPLEMENTED);
    }
    assertThat(sum("signalbox_calls_total{operation=\"(unknown)\"")).isEqualTo(100);
    assertThat(series()).noneMatch(line -> line.contains("Made"));
  }

  @Test
  void callsBeyondTheSeriesLimitAreStillCounted() {
    for (var method : SIGNALBOX.getMethods()) {
      for (Status.Code outcome : Status.Code.values()) {
        call(Operation.of(method), Empty.getDefaultInstance(), outcome);
      }
    }
    int calls = SIGNALBOX.getMethods().size() * Status.Code.values().length;

    assertThat(series()).hasSizeLessThan(SERIES_MAX / 2);
    assertThat(sum("signalbox_calls_total")).isEqualTo(calls);
    assertThat(sum("signalbox_metrics_omitted"))
        .isPositive()
        .isEqualTo(sum("signalbox_calls_total{operation=\"(other)\""));
  }
}
