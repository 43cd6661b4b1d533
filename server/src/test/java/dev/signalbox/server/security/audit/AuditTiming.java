package dev.signalbox.server.security.audit;

import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.ListAuditRequest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Not a test: prints processor times. Arguments: a new directory, and a number of entries. */
final class AuditTiming {
  private static final int BATCH = 2_000;
  private static final long YEAR_MICROS = 365L * 86_400 * 1_000_000;

  private AuditTiming() {}

  private static long cpuNs() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  public static void main(String[] args) throws IOException {
    Path file = Path.of(args[0], "audit.db");
    int count = Integer.parseInt(args[1]);
    try (AuditStore store = new AuditStore(file)) {
      long startNs = cpuNs();
      for (int first = 1; first <= count; first += BATCH) {
        store.add(IntStream.range(first, first + BATCH).mapToObj(i -> entry(i, count)).toList());
      }
      System.out.printf(
          "write: %.1f µs and %d bytes per entry%n",
          (cpuNs() - startNs) / 1e3 / count, Files.size(file) / count);
      var all = ListAuditRequest.getDefaultInstance();
      list(store, "warm-up", all.toBuilder());
      list(store, "latest", all.toBuilder());
      list(store, "mid-year", all.toBuilder().setUntil(AuditTimes.timestamp(YEAR_MICROS / 2)));
      list(store, "caller", all.toBuilder().setCaller("user-7"));
      list(store, "namespace", all.toBuilder().setNamespace("team-3"));
      list(store, "denied", all.toBuilder().setDenied(true));
      list(store, "no match", all.toBuilder().setOperation("Signalbox/Run").setNamespace("none"));
      startNs = cpuNs();
      store.expire(YEAR_MICROS);
      System.out.printf("one round of expiry: %.1f ms%n", (cpuNs() - startNs) / 1e6);
    }
  }

  private static void list(AuditStore store, String label, ListAuditRequest.Builder filter)
      throws IOException {
    long startNs = cpuNs();
    int found =
        store.list(new AuditQuery(filter.build(), OptionalLong.empty(), 1_000)).entries().size();
    System.out.printf("%s: %d entries in %.1f ms%n", label, found, (cpuNs() - startNs) / 1e6);
  }

  private static AuditEntry entry(int i, int count) {
    String namespace = "team-" + i % 19;
    return AuditEntry.newBuilder()
        .setId(AuditStore.id("n1-0123456789ab", i))
        .setTime(AuditTimes.timestamp(YEAR_MICROS / count * i))
        .setCaller("user-" + i % 53)
        .setTokenId("0123456789")
        .setAddress("192.0.2.7")
        .setServer("n1")
        .setProtocol("grpc")
        .setOperation("Signalbox/Run")
        .setResource("job/" + namespace + "/load")
        .setNamespace(namespace)
        .setOutcome(i % 1_000 == 0 ? CallEntries.DENIED : CallEntries.OK)
        .putDetails("request.job", namespace + "/load")
        .putDetails("response.id", "r" + i)
        .setCount(1)
        .build();
  }
}
