package dev.signalbox.armada;

import io.grpc.Channel;
import java.util.List;
import java.util.Optional;

/** The other servers. One server streams each job set from Armada, and relays it to the rest. */
public interface Peers {

  /** Run {@code gone} if the server is unreachable, so that another one is used for a while. */
  record Peer(Channel channel, Runnable gone) {}

  /** The server that streams the job set from Armada; empty if it is this server. */
  Optional<Peer> follower(String queue, String jobSet);

  List<Channel> all();
}
