package dev.signalbox.armada;

import io.grpc.Channel;
import java.util.List;
import java.util.Optional;

/** The other servers of a cluster. One of them follows a job set, and tells the rest. */
public interface Peers {

  /**
   * A server that can be asked.
   *
   * @param gone is run when it could not: for a while another one is asked
   */
  record Peer(Channel channel, Runnable gone) {}

  /** Who follows a job set; empty if it is this server itself. */
  Optional<Peer> follower(String queue, String jobSet);

  /** All other servers. */
  List<Channel> all();
}
