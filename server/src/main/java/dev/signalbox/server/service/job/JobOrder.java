package dev.signalbox.server.service.job;

import dev.signalbox.core.registry.JobResults;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ApiErrors;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Function;

/**
 * A sort order of the job list. A page token is the sort key of the page's last job, so that adding
 * or deleting jobs does not shift later pages.
 *
 * @param position gives a job's unique sort key
 */
record JobOrder(Function<RegisteredJob, String> position, Comparator<String> direction) {
  static JobOrder parse(String order, UpcomingTimes upcoming, JobResults results) {
    boolean descending = order.startsWith("-");

    Function<RegisteredJob, String> position =
        switch (descending ? order.substring(1) : order) {
          case "", "name" -> RegisteredJob::name;
          case "owner" -> job -> sortable(job.metadata().owner()) + "." + job.name();
          case "next" -> job -> sortable(upcoming.nextMs(job.name())) + job.name();
          case "success" -> job -> sortable(results.of(job.name()).succeededMs()) + job.name();
          default ->
              throw ApiErrors.badRequest(
                  "order " + Quoting.quote(order) + " is not one of name, owner, next, success");
        };
    return new JobOrder(
        position, descending ? Comparator.reverseOrder() : Comparator.naturalOrder());
  }

  boolean isAfter(String place, String pageToken) {
    return pageToken.isEmpty() || direction.compare(place, pageToken) > 0;
  }

  private static String sortable(long timeMs) {
    return HexFormat.of().toHexDigits(timeMs);
  }

  /** Hex digits sort after the separator ".", and before the "z" of jobs without an owner. */
  private static String sortable(String owner) {
    return owner.isEmpty()
        ? "z"
        : HexFormat.of().formatHex(owner.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
  }
}
