package dev.signalbox.server.platform.config;

import java.time.Duration;
import java.util.Optional;

/**
 * Where the output and artifacts of finished runs move to.
 *
 * @param url empty if they stay on the servers
 * @param after how long after its end a run moves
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
