package dev.signalbox.server.security.audit;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.PullAuditRequest;
import dev.signalbox.api.members.v1.PullAuditResponse;
import dev.signalbox.api.v1.AuditEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Copies the audit log into a backup, and back. */
public record AuditBackup(AuditLog log) {
  public interface Pages {
    void add(ByteString page) throws IOException;
  }

  /** Writes all audit entries. Returns the servers whose latest entries may be missing. */
  public List<String> write(Pages pages) throws IOException {
    List<String> incomplete = log.catchUp();
    var request = PullAuditRequest.newBuilder();
    PullAuditResponse page;
    do {
      page = log.pull(request.build());
      pages.add(page.toByteString());
      for (AuditEntry entry : page.getEntriesList()) {
        int dash = entry.getId().lastIndexOf('-');
        request.putPositions(
            entry.getId().substring(0, dash), Long.parseLong(entry.getId().substring(dash + 1)));
      }
    } while (page.getMore());
    return incomplete;
  }

  /** Restores a page of audit entries into an offline data directory. Returns the entry count. */
  public static int restore(Path dataDir, ByteString page) throws IOException {
    List<AuditEntry> entries = PullAuditResponse.parseFrom(page).getEntriesList();
    try (AuditStore store = new AuditStore(dataDir.resolve("audit/audit.db"))) {
      store.add(entries);
    }
    return entries.size();
  }
}
