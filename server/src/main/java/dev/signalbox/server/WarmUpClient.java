package dev.signalbox.server;

import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.worker.engine.process.WarmUpEngine;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Makes the calls of a typical client to one throwaway server. */
final class WarmUpClient implements AutoCloseable {
  private static final int TIMEOUT_MS = 30_000;
  private static final byte[] REST_RUN =
      """
      {"spec": {"name": "true", "tasks": [{"name": "t", "command": {"argv": ["true"]}}]}}"""
          .getBytes(StandardCharsets.UTF_8);

  private final URL runs;
  private final ManagedChannel channel;

  WarmUpClient(String grpcAddress, String httpAddress) throws IOException {
    runs = URI.create("http://" + httpAddress + "/v1/runs").toURL();
    channel =
        NettyChannelBuilder.forTarget(grpcAddress)
            .proxyDetector(target -> null)
            .usePlaintext()
            .directExecutor()
            .build();
  }

  void submitOverRest() throws IOException {
    var http = (HttpURLConnection) runs.openConnection(Proxy.NO_PROXY);
    http.setConnectTimeout(TIMEOUT_MS);
    http.setReadTimeout(TIMEOUT_MS);
    http.setRequestProperty("Content-Type", "application/json");
    http.setDoOutput(true);
    try (OutputStream body = http.getOutputStream()) {
      body.write(REST_RUN);
    }
    try (InputStream response = http.getInputStream()) {
      response.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Submits a run that has output, and follows it to its end. */
  void runOverGrpc() throws IOException {
    var stub =
        SignalboxGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    var task = TaskSpec.newBuilder().setName("t").setCommand(Command.newBuilder().addArgv("echo"));
    Job job =
        stub.run(
            RunRequest.newBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .setSpec(JobSpec.newBuilder().setName(WarmUpEngine.ECHO).addTasks(task))
                .build());
    stub.watch(FetchRequest.newBuilder().setToken(job.getToken()).build())
        .forEachRemaining(page -> {});
    JobStatus status = stub.status(GetRequest.newBuilder().setRun(job.getId()).build());
    if (status.getCode() != JobStatus.Code.SUCCEEDED) {
      throw new IOException("a run has failed: " + status.getMessage());
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
