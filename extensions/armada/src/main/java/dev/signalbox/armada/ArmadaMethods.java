package dev.signalbox.armada;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Serves every method of Armada's API, including future ones. A call is forwarded to Armada unless
 * the cache can answer it.
 */
public final class ArmadaMethods {
  /** The Armada methods that clients call to poll the status of jobs. */
  public static final List<String> POLLED = List.of(JobsApi.STATUS, JobsApi.ERRORS);

  private static final String PACKAGE = "api.";

  private final Channel armada;
  private final CallCredentials login;
  private final JobsApi jobs;
  private final JobQueues queues;

  ArmadaMethods(Channel armada, CallCredentials login, JobsApi jobs, JobQueues queues) {
    this.armada = armada;
    this.login = login;
    this.jobs = jobs;
    this.queues = queues;
  }

  /** Returns a raw-bytes descriptor of the method; empty if it is not in Armada's package. */
  public static Optional<MethodDescriptor<byte[], byte[]>> named(String name) {
    return name.startsWith(PACKAGE)
        ? Optional.of(
            MethodDescriptor.newBuilder(Bytes.AS_THEY_ARE, Bytes.AS_THEY_ARE)
                .setType(MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build())
        : Optional.empty();
  }

  /** Handles a call of any of the {@link #named} methods. */
  public ServerCallHandler<byte[], byte[]> handler(ArmadaCaller caller) {
    return (call, headers) -> {
      Function<ServerCall<byte[], byte[]>, ServerCall.Listener<byte[]>> relay =
          to -> new Relay(to, () -> forward(to.getMethodDescriptor(), caller, headers), jobs);
      return caller.allowedIn(ArmadaCaller.EVERY_QUEUE)
          ? relay.apply(call)
          : new QueueGuard(call, caller, queues, relay);
    };
  }

  private Relay.Forward forward(
      MethodDescriptor<byte[], byte[]> method, ArmadaCaller caller, Metadata headers) {
    Metadata forwarded = caller.forwarded(headers);
    CallOptions options =
        caller.authenticated() && !forwarded.containsKey(Credentials.AUTHORIZATION)
            ? CallOptions.DEFAULT.withCallCredentials(login)
            : CallOptions.DEFAULT;
    return new Relay.Forward(armada.newCall(method, options), forwarded);
  }

  /** Passes messages through without parsing them. */
  private enum Bytes implements MethodDescriptor.Marshaller<byte[]> {
    AS_THEY_ARE;

    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
