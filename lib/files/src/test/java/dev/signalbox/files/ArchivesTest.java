package dev.signalbox.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.PathPattern;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchivesTest {
  private static final int LARGE = 3 * BlobPort.READ_BYTES_MAX + 17;

  @TempDir Path from;
  @TempDir Path to;
  private final MemoryBlobs blobs = new MemoryBlobs();

  private Path write(String name, int size) throws IOException {
    byte[] content = new byte[size];
    new Random(size).nextBytes(content);
    Files.createDirectories(Objects.requireNonNull(from.resolve(name).getParent()));
    return Files.write(from.resolve(name), content);
  }

  private FileSet select(String pattern) throws IOException {
    FileSet files = new FileSet();
    files.addMatches(from, PathPattern.of(pattern));
    return files;
  }

  private Blob upload() throws IOException {
    FileSet files = select(".");
    Blob blob = files.blob();
    files.upload(blobs, blob);
    return blob;
  }

  private void extract(Blob blob) throws IOException {
    Archives.extract(new Download(blobs, blob), to, _ -> true, Archives.Check.NONE);
  }

  @Test
  void contentsLongNamesEmptyDirectoriesAndTheExecutableBitSurvive() throws IOException {
    String longName = "a b/" + "x".repeat(200) + "/-rf";
    write(longName, LARGE);
    write("empty", 0);
    Archives.makeExecutable(write("run.sh", 3));
    Files.createDirectories(from.resolve("out/none"));

    extract(upload());

    assertThat(to.resolve(longName)).hasSameBinaryContentAs(from.resolve(longName));
    assertThat(to.resolve("empty")).isEmptyFile();
    assertThat(to.resolve("run.sh")).isExecutable();
    assertThat(to.resolve("out/none")).isEmptyDirectory();
    assertThat(to.toFile().list()).containsExactlyInAnyOrder("a b", "empty", "run.sh", "out");
  }

  @Test
  void theSameFilesAreNotSentTwice() throws IOException {
    Path file = write("data", LARGE);
    Blob first = upload();
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
    assertThat(upload()).isEqualTo(first);
    assertThat(blobs.written).isEqualTo(first.bytes());
  }

  @Test
  void anUploadStartsOverWhenItsServerIsLost() throws IOException {
    Path file = write("data", LARGE);
    blobs.lostAt = LARGE / 2;
    Blob blob = upload();
    extract(blob);
    assertThat(to.resolve("data")).hasSameBinaryContentAs(file);
    assertThat(blobs.written).isGreaterThan(blob.bytes());
  }

  @ParameterizedTest
  @ValueSource(ints = {LARGE - 1, LARGE + 1})
  void aFileThatChangesItsSizeIsAnError(int size) throws IOException {
    write("data", LARGE);
    FileSet files = select("data");
    Blob blob = files.blob();
    write("data", size);
    assertThatThrownBy(() -> files.upload(blobs, blob)).hasMessageStartingWith("SB-FILE-409: data");
  }

  @Test
  void listingReadsNoContents() throws IOException {
    write("a/data", LARGE);
    write("z", 1);
    assertThat(Archives.list(blobs, upload())).isEqualTo(Map.of("a/data", (long) LARGE, "z", 1L));
    assertThat(blobs.read).isLessThan(LARGE / 4);
  }

  @Test
  void aDamagedCopyReplacesNoFile() throws IOException {
    write("a", 1);
    write("b", LARGE);
    Blob blob = upload();
    byte[] damaged = blobs.bytes.toByteArray();
    damaged[LARGE / 2] ^= 1;
    blobs.bytes.reset();
    blobs.bytes.writeBytes(damaged);

    assertThatThrownBy(() -> extract(blob)).hasMessageStartingWith("SB-FILE-502");
    assertThat(to).isEmptyDirectory();
  }

  @Test
  void linksAreRejectedOnlyIfTheyAreSelected() throws IOException {
    Files.createSymbolicLink(from.resolve("link"), write("a.csv", 1));
    assertThat(select("*.csv").names()).containsExactly("a.csv");
    assertThatThrownBy(() -> select("*")).hasMessageStartingWith("SB-FILE-400: link is a link");
  }

  @Test
  void aPatternCannotLeaveItsDirectory() throws IOException {
    write("secret", 1);
    Path inner = Files.createDirectory(from.resolve("inner"));
    assertThat(new FileSet().addMatches(inner, PathPattern.of("../secret"))).isFalse();
  }

  @Test
  void anArchiveCannotWriteOutsideItsDirectory() throws IOException {
    TarArchiveEntry link = new TarArchiveEntry("link", TarConstants.LF_SYMLINK);
    link.setLinkName(from.toString());
    TarArchiveEntry hard = new TarArchiveEntry("hard", TarConstants.LF_LINK);
    hard.setLinkName("../other");
    Path inner = to.resolve("inner");
    for (var entry : new TarArchiveEntry[] {new TarArchiveEntry("a/../../up"), link, hard}) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try (var tar = new TarArchiveOutputStream(bytes)) {
        tar.putArchiveEntry(entry);
        tar.closeArchiveEntry();
      }
      var archive = new ByteArrayInputStream(bytes.toByteArray());
      assertThatThrownBy(() -> Archives.extract(archive, inner, _ -> true, Archives.Check.NONE))
          .hasMessageStartingWith("SB-FILE-400");
    }
    assertThat(to.toFile().list()).containsExactly("inner");
    assertThat(inner).isEmptyDirectory();
  }
}
