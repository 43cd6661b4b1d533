package dev.signalbox.server.platform.config;

import java.math.BigInteger;
import java.net.InetAddress;

/** A range of IP addresses, written as one address or in CIDR notation. */
public record Network(InetAddress base, int prefixBits) {
  public static Network parse(String text) {
    String[] parts = text.split("/", 2);
    try {
      InetAddress base = InetAddress.ofLiteral(parts[0]);
      int bits = 8 * base.getAddress().length;
      int prefix = parts.length == 1 ? bits : Integer.parseInt(parts[1]);
      if (prefix >= 0 && prefix <= bits) {
        return new Network(base, prefix);
      }
    } catch (IllegalArgumentException e) {
      // Falls through to the exception below, which describes the expected format.
    }
    throw new IllegalArgumentException("is not an IP address, or a range such as 10.0.0.0/24");
  }

  public boolean contains(InetAddress address) {
    byte[] own = base.getAddress();
    byte[] other = address.getAddress();
    int hostBits = 8 * own.length - prefixBits;
    return own.length == other.length
        && new BigInteger(1, own).xor(new BigInteger(1, other)).bitLength() <= hostBits;
  }
}
