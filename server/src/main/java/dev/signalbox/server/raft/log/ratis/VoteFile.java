package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' file raft-meta: the term of the last election and who got this member's vote. Ratis writes
 * it anew at each start, and on a full disk puts a part of it, or nothing, in the place of the old
 * one. It would never start again.
 */
final class VoteFile {
  private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);
  private static final String NAME = "raft-meta";

  /** More elections than there can have been since the last entry. */
  private static final long ELECTIONS_MAX = 1_000_000;

  private static final Pattern WHOLE =
      Pattern.compile("(?s)(?=.*^term=\\d+\\R)(?=.*^votedFor=[^\\r\\n]*\\R).*", Pattern.MULTILINE);

  private VoteFile() {}

  /**
   * Writes the file anew if it is cut. Two votes in one term could make two leaders, so who may
   * have voted goes on in a term that nobody has reached yet.
   *
   * @param dir of Ratis' files; it may be missing
   * @param lastTerm of all entries and snapshots
   * @param voted whether this member may have given its vote to another
   */
  static void mend(Path dir, long lastTerm, boolean voted) throws IOException {
    Path file = dir.resolve(NAME);
    if (!Files.exists(file) || WHOLE.matcher(Files.readString(file)).matches()) {
      return;
    }
    long term = voted ? lastTerm + ELECTIONS_MAX : lastTerm;
    LOG.warn("event=vote_file_mended file={} term={}", file, term);
    write(dir, term);
  }

  /** Records a term in which this member has not voted. */
  static void write(Path dir, long term) throws IOException {
    String text = "term=" + term + "\nvotedFor=\n";
    Disk.replace(dir.resolve(NAME), text.getBytes(StandardCharsets.UTF_8));
  }

  static boolean exists(Path dir) {
    return Files.exists(dir.resolve(NAME));
  }
}
