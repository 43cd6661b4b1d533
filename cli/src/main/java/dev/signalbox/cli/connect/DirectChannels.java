package dev.signalbox.cli.connect;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Connections to single servers, without the retries and failover of a {@link Link}. */
public final class DirectChannels implements AutoCloseable {
  private final Channels channels = new Channels();
  private final List<ManagedChannel> opened = new CopyOnWriteArrayList<>();

  public Channel open(InetSocketAddress address, Credentials credentials) {
    ManagedChannel channel = channels.open(address, credentials);
    opened.add(channel);
    return channel;
  }

  @Override
  public void close() {
    opened.forEach(ManagedChannel::shutdownNow);
    channels.close();
  }
}
