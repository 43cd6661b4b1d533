package dev.signalbox.server.rpc;

import java.net.InetAddress;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the address of a call's client.
 *
 * @param trusted the proxies whose X-Forwarded-For header is believed
 */
public record ClientAddresses(Predicate<InetAddress> trusted) {
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[0-9.]+):[0-9]+");

  /**
   * Reads X-Forwarded-For from the right, up to the first untrusted address. The client can forge
   * anything further left.
   */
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
