package dev.signalbox.server.platform.tls;

import java.net.InetSocketAddress;

/** Where a port listens, and with which certificates. Port 0 takes a free one. */
public record Binding(InetSocketAddress address, ServerTls tls) {}
