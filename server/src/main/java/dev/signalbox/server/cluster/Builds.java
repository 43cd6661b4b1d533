package dev.signalbox.server.cluster;

import dev.signalbox.api.v1.Build;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.BuildVersion;
import dev.signalbox.core.level.FeatureLevel;
import io.grpc.Status;
import java.util.Optional;

/** The version and supported feature levels that servers and workers advertise to each other. */
public final class Builds {
  public static final Build OWN = of(BuildVersion.TEXT, FeatureLevel.L1, FeatureLevel.CURRENT);

  /** Assumed for a peer that advertises no build, which only 0.2.0 does. */
  static final Build UNADVERTISED = of("0.2.0", FeatureLevel.L2, FeatureLevel.L2);

  private Builds() {}

  private static Build of(String version, FeatureLevel min, FeatureLevel max) {
    return Build.newBuilder()
        .setVersion(version)
        .setMinFeatureLevel(min.number())
        .setMaxFeatureLevel(max.number())
        .build();
  }

  static Build effective(Build advertised) {
    return advertised.getMaxFeatureLevel() == 0 ? UNADVERTISED : advertised;
  }

  /** An error with advice if the advertised build does not support the cluster's feature level. */
  static Optional<String> mismatch(Build advertised, FeatureLevel level) {
    Build build = effective(advertised);
    String start =
        ErrorCode.UPGRADE_LEVEL_UNSUPPORTED.message(
            "the cluster is at feature level %s, but version %s"
                .formatted(level.number(), build.getVersion()));
    if (build.getMaxFeatureLevel() < level.number()) {
      return Optional.of(
          "%s supports levels up to %d. Install version %s on this machine"
              .formatted(start, build.getMaxFeatureLevel(), OWN.getVersion()));
    }
    if (build.getMinFeatureLevel() > level.number()) {
      return Optional.of(
          "%s needs level %d or higher. Install version %s on this machine, or upgrade and finalize the cluster first"
              .formatted(start, build.getMinFeatureLevel(), OWN.getVersion()));
    }
    return Optional.empty();
  }

  /** Extracts an "unsupported feature level" error from a failed call. It is not retryable. */
  public static Optional<String> mismatchIn(Throwable failure) {
    return Optional.ofNullable(Status.fromThrowable(failure).getDescription())
        .filter(ErrorCode.UPGRADE_LEVEL_UNSUPPORTED::isCodeOf);
  }
}
