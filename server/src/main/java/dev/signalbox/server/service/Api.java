package dev.signalbox.server.service;

import dev.signalbox.server.rpc.OperationTable;

/**
 * What the two ports serve.
 *
 * @param operations those of the services, and all others that this server has
 */
public record Api(Services services, OperationTable operations) {}
