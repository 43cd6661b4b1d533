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
 * Repairs Ratis's file raft-meta, which holds the last election's term and this member's vote.
 * Ratis rewrites it at each start. A full disk truncates it, and Ratis then cannot start again.
 */
final class VoteFile {
  private static final Logger LOG = LoggerFactory.getLogger(VoteFile.class);
  private static final String NAME = "raft-meta";

  /** An upper bound on the number of elections since the last log entry. */
  private static final long ELECTIONS_MAX = 1_000_000;

  private static final Pattern WHOLE =
      Pattern.compile("(?s)(?=.*^term=\\d+\\R)(?=.*^votedFor=[^\\r\\n]*\\R).*", Pattern.MULTILINE);

  private VoteFile() {}

  /**
   * Rewrites the file if it is truncated. Voting twice in one term could elect two leaders, so a
   * member that may have voted skips to a term that no server has reached.
   *
   * @param dir Ratis's directory, which may not exist
   * @param lastTerm the highest term of all entries and snapshots
   * @param voted whether this member may have voted for another
   */
  static void repair(Path dir, long lastTerm, boolean voted) throws IOException {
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
