package dev.signalbox.sqlflow;

import dev.signalbox.server.extension.ApiExtension;
import dev.signalbox.server.rpc.SqlFlowJobIds;
import java.io.IOException;

/** Serves SQLFlow's gRPC API. */
public final class SqlFlowExtension implements ApiExtension {
  @Override
  public Handlers open(Host host) throws IOException {
    var ids = new SqlFlowJobIds(host.context().dataDir().key());
    return table ->
        new SqlFlowService(host.services(), SqlFlowLimits.DEFAULT, ids, host.context().blocking())
            .register(table);
  }
}
