package dev.signalbox.server.service;

import dev.signalbox.server.rpc.OperationTable;

/**
 * The API that the gRPC and HTTP ports serve.
 *
 * @param operations all of this server's operations, including those of the services
 */
public record Api(Services services, OperationTable operations) {}
