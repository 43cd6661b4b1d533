package dev.signalbox.server.platform.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The bucket that archives the output and artifacts of finished runs.
 *
 * @param url empty if archiving is off
 * @param after the delay between a run's end and its archiving
 */
public record ArchiveConfig(Optional<BucketUrl> url, Duration after) {
  static ArchiveConfig from(Settings settings, S3Config s3) {
    Optional<BucketUrl> url =
        settings.oneRedacted(
            "archive.url", "none", text -> S3Config.given(text).map(BucketUrl::parse));
    if (url.isPresent() && s3.endpoint().isEmpty()) {
      settings.reject("archive.url", "needs s3.endpoint");
    }
    return new ArchiveConfig(
        url,
        settings.one(
            "archive.after",
            "1h",
            ServerConfig.duration(Duration.ofSeconds(1), Duration.ofDays(36_500))));
  }
}
