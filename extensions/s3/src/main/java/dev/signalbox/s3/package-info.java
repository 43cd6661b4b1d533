/** The client of S3-compatible buckets, on the AWS SDK. Must not know what is stored. */
@NullMarked
package dev.signalbox.s3;

import org.jspecify.annotations.NullMarked;
