package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.S3Server;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this build reads the data that earlier releases archived in an S3 bucket. See
 * testing/compat/README.md.
 */
@Tag("slow")
@Tag("s3")
class ReleaseArchiveTest {
  private static final String UPLOAD =
      """
      cd "$0/bucket" && find * -type f | xargs -I{} curl -fsS -T {} --aws-sigv4 aws:amz:us-east-1:s3 \
        -u test-access:test-secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$1/signalbox/{}"
      """;

  static List<Path> archives() throws IOException {
    return ReleaseData.fixtures("archive.tar.gz");
  }

  @ParameterizedTest
  @MethodSource("archives")
  void retainedRunsAreReadFromTheBucket(Path archive, @TempDir Path temp) throws Exception {
    ReleaseData data = ReleaseData.unpack(archive, temp);
    try (S3Server s3 = new S3Server(temp.resolve("s3"))) {
      Shell.run(UPLOAD, temp.toString(), s3.endpoint()).orThrow();
      try (TestServer server =
          TestServer.spawn(data.data(), s3.options("--config", data.config()))) {
        data.assertServedBy(server);
        ClusterClient cli = ClusterClient.of(server);
        assertThat(cli.succeeds("logs", "r3", "long")).hasLineCount(300_000);
        assertThat(cli.succeeds("results", "r3")).contains("42");
        cli.succeeds("artifacts", "r3", "report", "--into", temp.resolve("got").toString());
        assertThat(temp.resolve("got/file/report")).hasContent("archived");
      }
    }
  }
}
