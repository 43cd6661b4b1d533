package dev.signalbox.server.ops.backup;

import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.BackupStatus;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.backup.BackupPlan;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.wire.doctor.Checks;
import java.util.List;

/** Hides a backup's content, and the names of namespaces and runs, from all but cluster admins. */
final class BackupRole {
  private BackupRole() {}

  private static boolean isAdmin(Caller caller) {
    return caller.grants().allowsEverywhere(Role.ADMIN);
  }

  static BackupRequest encrypted(Caller caller, BackupRequest request, BackupPlan plan) {
    if (isAdmin(caller)) {
      return request;
    }
    String rule =
        "the role backup gets only backups that are encrypted to the cluster's recipients";
    if (!plan.recipients().containsAll(request.getRecipientsList())) {
      throw AuthErrors.forbidden(rule + "; omit --encrypt-to");
    }
    if (plan.recipients().isEmpty()) {
      throw Backups.rejected(
          rule + ". A cluster admin sets them with: signalbox backup configure --encrypt-to KEY");
    }
    return request.toBuilder().clearRecipients().addAllRecipients(plan.recipients()).build();
  }

  static BackupChunk shown(Caller caller, BackupChunk chunk) {
    if (chunk.hasSummary()) {
      return chunk.toBuilder().setSummary(shown(caller, chunk.getSummary())).build();
    }
    return (isAdmin(caller) || chunk.getWaitingFor().isEmpty())
        ? chunk
        : chunk.toBuilder().setWaitingFor("a SQL program").build();
  }

  static BackupSummary shown(Caller caller, BackupSummary summary) {
    return isAdmin(caller)
        ? summary
        : summary.toBuilder()
            .clearDatabases()
            .clearOmitted()
            .clearFailures()
            .addAllOmitted(counted(summary.getOmittedCount()))
            .addAllFailures(counted(summary.getFailuresCount()))
            .build();
  }

  static BackupStatus shown(Caller caller, BackupStatus status) {
    return (isAdmin(caller) || status.getError().isEmpty())
        ? status
        : status.toBuilder().setError("backups are failing; a cluster admin can see why").build();
  }

  private static List<String> counted(int count) {
    return count == 0
        ? List.of()
        : List.of(Checks.count(count, "item") + ", which signalbox backup verify names");
  }
}
