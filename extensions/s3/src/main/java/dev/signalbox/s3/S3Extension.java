package dev.signalbox.s3;

import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.bucket.BucketExtension;
import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import java.io.IOException;

public final class S3Extension implements BucketExtension {
  @Override
  public Bucket connect(S3Config config, BucketUrl url) throws IOException {
    return new S3Bucket(config, url);
  }
}
