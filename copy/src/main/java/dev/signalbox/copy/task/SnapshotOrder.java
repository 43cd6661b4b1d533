package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.sql.CopyOrder;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Warns if the file that has started a run replaces a newer one of its series, which are the files
 * whose locations differ only in digits. A user who may not write markers can still load.
 */
final class SnapshotOrder {
  private static final Pattern DATE =
      Pattern.compile("(?<!\\d)(20\\d\\d)([-_./]?)(0[1-9]|1[0-2])\\2([0-3]\\d)");

  private final CopyOrder order;
  private @Nullable FileMarkers markers;
  private Map<String, String> marker = Map.of();

  SnapshotOrder(CopyOrder order) {
    this.order = order;
  }

  boolean applies() {
    ListedFile trigger = KnownFiles.in(order.target(), Map.of(), "").trigger();
    return order.spec().mode() == Mode.REPLACE
        && order.spec().artifact().isEmpty()
        && !trigger.version().isEmpty()
        && order.spec().load().equals(trigger.location());
  }

  void check(Session session, List<SourceFile> files) throws IOException {
    if (!applies() || files.isEmpty() || session.product() == Product.OTHER) {
      return;
    }
    String location = order.spec().load();
    Matcher date = DATE.matcher(location);
    // The date in the name comes first, because a late file usually has a current time.
    String age =
        (date.find() ? date.group(1) + date.group(3) + date.group(4) : "00000000")
            + " %015d".formatted(files.getFirst().modifiedMs());
    try {
      FileMarkers own = new FileMarkers(session, order.spec().table());
      String id = own.idOf("replaced", location.replaceAll("\\d+", "0"));
      if (age.compareTo(own.read(session, List.of(id)).getOrDefault(id, "")) < 0) {
        session.log(
            WarningCode.LOAD_OLDER_FILE.prefix()
                + location
                + " has an earlier date in its name, or an earlier time, than the file whose rows it replaces.");
      }
      markers = own;
      marker = Map.of(id, age);
    } catch (SQLException e) {
      session.log("The order of the files is not checked: " + e.getMessage());
    }
  }

  /** Call this after the commit, which a failed statement would prevent. */
  void record(Session session) {
    try {
      if (markers != null) {
        markers.create(session);
        markers.write(session, marker);
      }
    } catch (SQLException e) {
      session.log("The order of the files is not recorded: " + e.getMessage());
    }
  }
}
