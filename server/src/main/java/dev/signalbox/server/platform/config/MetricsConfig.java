package dev.signalbox.server.platform.config;

import java.util.Optional;

/**
 * The settings of {@code /metrics}.
 *
 * @param listen an additional port for metrics and health checks, without TLS or credentials
 */
public record MetricsConfig(Optional<Address> listen, int seriesMax) {
  static MetricsConfig from(Settings settings) {
    return new MetricsConfig(
        settings.one(
            "metrics.listen",
            "none",
            text -> text.equals("none") ? Optional.empty() : Optional.of(Address.parse(text))),
        settings.one("metrics.series-max", "20000", ServerConfig.whole(1_000, 1_000_000)));
  }
}
