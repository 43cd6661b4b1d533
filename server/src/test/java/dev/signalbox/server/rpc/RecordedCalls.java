package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Permission;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.raft.replica.ReadBarrier;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Records a dispatcher's calls. Servers and workers authenticate with the key "right". */
public final class RecordedCalls implements Authenticator {
  private final BlockingQueue<Dispatcher.Call> ended = new LinkedBlockingQueue<>();

  public Dispatcher dispatcher(Gate gate, ReadBarrier barrier) {
    Dispatcher dispatcher = dispatcher(gate);
    dispatcher.readThrough(barrier);
    return dispatcher;
  }

  public Dispatcher dispatcher(Gate gate) {
    return new Dispatcher(gate, () -> this, ended::add);
  }

  /** The next call to end, as "operation protocol caller kind[names] outcome". */
  public String next() throws InterruptedException {
    Dispatcher.Call call =
        Objects.requireNonNull(ended.poll(20, TimeUnit.SECONDS), "no call has ended");
    assertThat(call.durationNs()).isPositive();
    assertThat(call.arrival().peer()).isEqualTo("127.0.0.1");
    return String.join(
        " ",
        call.operation().name(),
        call.arrival().protocol(),
        call.caller().name(),
        call.resource().kind() + call.resource().names(),
        call.outcome().name());
  }

  @Override
  public Optional<Caller> identify(Operation operation, Arrival arrival, boolean mayBlock) {
    if (operation.rule().getPermission() != Permission.PERMISSION_SERVER) {
      return Optional.of(Caller.ANONYMOUS);
    }
    if (!arrival.header().apply("signalbox-member").equals(Optional.of("right"))) {
      throw new ServiceException(ErrorCode.CLUSTER_NOT_MEMBER, "not a member");
    }
    return Optional.of(Caller.SERVER);
  }

  @Override
  public Optional<ServiceException> lapsed(Caller caller) {
    return Optional.empty();
  }

  @Override
  public Optional<RunId> runOf(String token) {
    return new TokenCodec(new byte[32]).decode(token).map(Token::run);
  }
}
