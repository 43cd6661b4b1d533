package dev.signalbox.server.raft.canary;

import dev.signalbox.server.cluster.Cluster;

/** Breaks the order of the layers, so that ArchitectureTest can show that it notices. */
public record CallsUpward(Cluster cluster) {}
