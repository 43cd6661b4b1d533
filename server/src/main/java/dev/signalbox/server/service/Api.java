package dev.signalbox.server.service;

import dev.signalbox.server.rpc.OperationTable;

/** The API that the ports serve. The table has all operations, not only the services'. */
public record Api(Services services, OperationTable operations) {}
