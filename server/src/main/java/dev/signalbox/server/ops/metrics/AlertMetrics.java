package dev.signalbox.server.ops.metrics;

import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.service.alert.AlertCounts;

public final class AlertMetrics {
  private AlertMetrics() {}

  public static void collect(AlertCounts counts, Scrape scrape) {
    scrape.counter(
        "signalbox_alerts_sent_total", "Alerts that a receiver accepted.", counts.sent().sum());
    scrape.counter(
        "signalbox_alert_failures_total",
        "Failed attempts to send an alert.",
        counts.failures().sum());
    scrape.counter(
        "signalbox_alerts_rejected_total",
        "Alerts whose full text a receiver refused.",
        counts.rejected().sum());
    scrape.counter(
        "signalbox_alerts_dropped_total",
        "Alerts that were dropped without delivery.",
        counts.dropped().sum());
  }
}
