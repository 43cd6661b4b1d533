package dev.signalbox.armada;

import io.grpc.Channel;
import java.util.List;
import java.util.Optional;

/**
 * The other servers of a cluster. One server streams each job set from Armada, and relays it to the
 * rest.
 */
public interface Peers {

  /**
   * Another server.
   *
   * @param gone called if the server is unreachable, so that a different one is used for a while
   */
  record Peer(Channel channel, Runnable gone) {}

  /** The server that streams the job set from Armada; empty if it is this server. */
  Optional<Peer> follower(String queue, String jobSet);

  List<Channel> all();
}
