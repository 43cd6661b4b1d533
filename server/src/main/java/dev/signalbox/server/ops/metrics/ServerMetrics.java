package dev.signalbox.server.ops.metrics;

import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.server.platform.metrics.Scrape;
import java.security.cert.X509Certificate;
import java.util.Map;

/** The metrics of one server's build, role and certificates. */
public final class ServerMetrics {
  private ServerMetrics() {}

  public static void collect(ServerInfo info, Scrape scrape) {
    scrape.gauge("signalbox_live_runs", "Queued and running runs.", info.getLiveRuns());
    scrape.gauge("signalbox_finished_runs", "Runs in the history.", info.getFinishedRuns());
    scrape.gauge("signalbox_leads", "1 on the leader.", info.getLeader());
    scrape.gauge("signalbox_accepts", "1 if submissions are accepted.", info.getAccepting());
    scrape.gauge("signalbox_log_entry", "The last applied log index.", info.getAppliedIndex());
    scrape.info(
        "signalbox_build",
        "The version and id of this server.",
        "version",
        info.getVersion(),
        "server",
        info.getNode());
    scrape.gauge(
        "signalbox_feature_level_max",
        "The highest feature level that this server supports.",
        FeatureLevel.CURRENT.number());
  }

  public static void certificates(Map<String, X509Certificate> certificates, Scrape scrape) {
    var expiry =
        scrape.gauges(
            "signalbox_certificate_expiry_timestamp_seconds", "When a certificate expires.");
    var lifetime =
        scrape.gauges(
            "signalbox_certificate_lifetime_seconds", "The length of a certificate's validity.");
    certificates.forEach(
        (name, certificate) -> {
          long until = certificate.getNotAfter().toInstant().getEpochSecond();
          long from = certificate.getNotBefore().toInstant().getEpochSecond();
          expiry.add(until, "certificate", name);
          lifetime.add(until - from, "certificate", name);
        });
  }
}
