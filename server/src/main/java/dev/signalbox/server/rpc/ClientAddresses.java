package dev.signalbox.server.rpc;

import java.net.InetAddress;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds a call's client address, using X-Forwarded-For only from trusted proxies. */
public record ClientAddresses(Predicate<InetAddress> trusted) {
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[0-9.]+):[0-9]+");

  /** Stops at the rightmost untrusted address: the client can forge anything further left. */
  public InetAddress of(Arrival arrival) {
    InetAddress client = arrival.connection().remote().getAddress();
    if (!trusted.test(client)) {
      return client;
    }
    String[] hops = arrival.header().apply(Arrival.FORWARDED_FOR).orElse("").split(",", -1);
    for (int i = hops.length - 1; i >= 0 && trusted.test(client); i--) {
      String hop = hops[i].strip();
      Matcher withPort = WITH_PORT.matcher(hop);
      try {
        client = InetAddress.ofLiteral(withPort.matches() ? withPort.group(1) : hop);
      } catch (IllegalArgumentException notAnAddress) {
        break;
      }
    }
    return client;
  }
}
