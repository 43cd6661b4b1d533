package dev.signalbox.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small in-memory file system for disk-full tests. Without root, it is a plain directory. */
public final class SmallDisk implements AutoCloseable {
  private static final int BLOCK = 1024 * 1024;

  private final Path root;
  private final Path filler;
  private final boolean mounted;

  private SmallDisk(Path root, boolean mounted) {
    this.root = root;
    this.filler = root.resolve("filler");
    this.mounted = mounted;
  }

  public static SmallDisk mount(Path root, int mebibytes) throws Exception {
    Files.createDirectory(root);
    String options = "size=" + mebibytes + "m";
    int code =
        new ProcessBuilder("mount", "-t", "tmpfs", "-o", options, "tmpfs", root.toString())
            .start()
            .waitFor();
    return new SmallDisk(root, code == 0);
  }

  public static SmallDisk unmounted(Path root) {
    return new SmallDisk(root, false);
  }

  /** Whether the disk is really mounted, and so can be filled. */
  public boolean mounted() {
    return mounted;
  }

  public Path root() {
    return root;
  }

  /** Writes a file until no space is left. */
  public void fill() {
    byte[] block = new byte[BLOCK];
    try (var out = Files.newOutputStream(filler)) {
      while (true) {
        out.write(block);
      }
    } catch (IOException e) {
      // Expected: no space left on device.
      assertThat(e).hasMessageContaining("space");
    }
  }

  public void free() throws IOException {
    Files.deleteIfExists(filler);
  }

  @Override
  public void close() throws IOException {
    if (mounted) {
      new ProcessBuilder("umount", "-l", root.toString()).start().onExit().join();
    }
  }
}
