package dev.signalbox.server.service.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DatasetWarningsTest {
  private final Services services =
      new FakeReplica().service(ServiceLimits.DEFAULT, Thread::startVirtualThread);

  private List<String> apply(String... jobs) {
    var request = ApplyJobsRequest.newBuilder();
    List.of(jobs).forEach(job -> request.addDocuments(JobDocument.newBuilder().setText(job)));
    return services
        .jobs()
        .apply(Caller.ANONYMOUS, request.build())
        .toCompletableFuture()
        .join()
        .getWarningsList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tables: [users, shop.Orders]       | dwh.raw.orders | true
          table: orders                      | dwh.raw.orders | true
          tables: ['ord*']                   | dwh.raw.orders | true
          tables: ['*'], exclude: [orders]   | dwh.raw.orders | false
          tables: [users]                    | dwh.raw.orders | false
          tables: ['*']                      | dwh.mart.orders | false
          """)
  void aReplicaHasAProducerBeforeItsFirstRun(String tables, String dataset, boolean known) {
    String copy =
        "{version: 2, name: copy, datasource: 'sqlite:/a/shop.db', replicate: {%s}, into: {datasource: 'duckdb:/a/dwh.db', schema: raw}}"
            .formatted(tables);
    String consumer = "{name: %s, script: x, on: {all: " + dataset + "}}";
    for (List<String> warnings :
        List.of(apply(copy, consumer.formatted("with")), apply(consumer.formatted("later")))) {
      assertThat(warnings).filteredOn(text -> text.contains("no known")).hasSize(known ? 0 : 1);
    }
  }
}
