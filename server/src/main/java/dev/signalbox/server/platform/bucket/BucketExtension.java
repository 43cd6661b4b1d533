package dev.signalbox.server.platform.bucket;

import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import java.io.IOException;

/** The client of an object store. */
public interface BucketExtension {
  /** Creates a client, but sends no request. */
  Bucket connect(S3Config config, BucketUrl url) throws IOException;
}
