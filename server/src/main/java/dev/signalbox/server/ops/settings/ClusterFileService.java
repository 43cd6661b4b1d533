package dev.signalbox.server.ops.settings;

import dev.signalbox.api.v1.ApplyClusterFileRequest;
import dev.signalbox.api.v1.ApplyClusterFileResponse;
import dev.signalbox.api.v1.ClusterChange;
import dev.signalbox.api.v1.ClusterFile;
import dev.signalbox.api.v1.ClusterFilesGrpc;
import dev.signalbox.api.v1.ClusterPlan;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.TaskVariables;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Lockout;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.state.ChangeTogether;
import dev.signalbox.core.state.Entry;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ReadPool;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.alert.ConnectionChannels;
import dev.signalbox.wire.doctor.Checks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The API calls for the cluster file. Each may block on other servers. */
public record ClusterFileService(Services services, AuthStore auth) {
  private static final int TRIES_MAX = 5;

  /** The changes that a file needs, with the command that makes them. */
  private record Planned(ClusterPlan plan, Command command) {}

  public void register(OperationTable table) {
    table.pooled(
        ClusterFilesGrpc.getExportClusterFileMethod(), (_, _, checkpoint) -> export(checkpoint));
    // A plan calls the handlers of writes, which may wait.
    table.nonBlocking(
        ClusterFilesGrpc.getPlanClusterFileMethod(),
        (call, request) ->
            call.offload(
                () ->
                    plan(call.caller(), request, ReadPool.checkpointOutside(call.client()))
                        .plan()));
    table.blocking(ClusterFilesGrpc.getApplyClusterFileMethod(), this::apply);
  }

  private ClusterFile export(Runnable checkpoint) {
    return ClusterFile.newBuilder()
        .setText(ClusterFileWriter.text(ClusterFileWriter.items(auth.replica(), checkpoint)))
        .build();
  }

  ApplyClusterFileResponse apply(Caller caller, ApplyClusterFileRequest request) {
    for (int tries = 1; ; tries++) {
      Planned planned = plan(caller, request, () -> {});
      ClusterPlan plan = planned.plan();
      if (plan.getChangesCount() > 0
          && auth.proposals().propose(planned.command()).toCompletableFuture().join()
              instanceof Decision.Rejected rejected) {
        if (rejected.reason() != Decision.Reason.AUTH_CHANGED || tries == TRIES_MAX) {
          throw ApiErrors.rejected(rejected);
        }
        auth.replica().barrier().await();
        continue;
      }
      return ApplyClusterFileResponse.newBuilder()
          .addAllChanges(plan.getChangesList())
          .addAllUnlisted(plan.getUnlistedList())
          .addAllWarnings(plan.getWarningsList())
          .build();
    }
  }

  private Planned plan(Caller caller, ApplyClusterFileRequest request, Runnable checkpoint) {
    long version = auth.replica().state().settings().version();
    SortedMap<Item, Object> current = ClusterFileWriter.items(auth.replica(), checkpoint);
    Changes changes = new Changes(services, auth, caller, request.getAuthor());
    String name = request.getFile().isEmpty() ? "file" : Bounds.message(request.getFile());
    var file = new ClusterFileReader(request.getText(), name, changes);
    ClusterPlan.Builder plan = ClusterPlan.newBuilder();
    List<Command> commands = new ArrayList<>();
    Map<Item, Changes.Change> listed = new LinkedHashMap<>(file.listed());
    keepTaskVariables(listed, request.getPrune(), plan);
    listed.forEach(
        (item, change) -> {
          Object before = current.get(item);
          if (!Objects.equals(before, change.value())) {
            plan.addChanges(message(item, before, change.value()));
            commands.add(change.command());
          }
        });
    current.forEach(
        (item, before) -> {
          if (file.listed().containsKey(item) || isPermanent(item)) {
            return;
          }
          if (request.getPrune()) {
            commands.add(changes.deletion(item, plan::addWarnings).command());
            plan.addChanges(message(item, before, null));
          } else {
            plan.addUnlisted(message(item, before, null));
          }
        });
    Map<Item, Object> result = new TreeMap<>(request.getPrune() ? Map.of() : current);
    file.listed().forEach((item, change) -> result.compute(item, (_, _) -> change.value()));
    requireChannelsFit(result);
    for (String secret : file.secrets()) {
      if (!current.containsKey(new Item(Item.Kind.SECRET, secret))) {
        plan.addWarnings(
            "the secret %1$s is not set; run: signalbox secret set %1$s".formatted(secret));
      }
    }
    // The check for a lockout holds only for the tokens and groups that it has seen.
    return new Planned(plan.build(), new Command.IfSettings(version, together(commands)));
  }

  /** Each new connection has been checked only beside those that exist now. */
  private static void requireChannelsFit(Map<Item, Object> items) {
    Map<String, Integer> counts = new TreeMap<>();
    items.forEach(
        (item, value) -> {
          String namespace = FullName.namespace(item.name());
          if (item.kind() == Item.Kind.CONNECTION
              && value instanceof Map<?, ?> options
              && ConnectionChannels.takesAlerts(String.valueOf(options.get(ClusterFileWriter.KIND)))
              && counts.merge(namespace, 1, Integer::sum) > JobAlerts.CHANNELS_MAX) {
            throw new ServiceException(
                ErrorCode.CLUSTER_FILE_INVALID,
                "the namespace %s can have %d connections for messages"
                    .formatted(namespace, JobAlerts.CHANNELS_MAX));
          }
        });
  }

  private static boolean isPermanent(Item item) {
    return item.kind() == Item.Kind.SECRET
        || item.equals(new Item(Item.Kind.QUEUE, JobSpec.QUEUE_DEFAULT));
  }

  /** Removes the variables that a task has set last from the listed entries, and says so. */
  private void keepTaskVariables(
      Map<Item, Changes.Change> listed, boolean prune, ClusterPlan.Builder plan) {
    List<String> unlisted = new ArrayList<>();
    for (SharedValue value : auth.replica().values().all(SharedValue.Kind.VARIABLE)) {
      if (!TaskVariables.isSetByTask(value)) {
        continue;
      }
      Changes.Change change = listed.remove(new Item(Item.Kind.VARIABLE, value.name()));
      if (change == null) {
        unlisted.add(value.name());
      } else if (!value.text().equals(change.value())) {
        plan.addWarnings(
            "variable %1$s keeps the value that %2$s has set; to overwrite it, run: signalbox variable set %1$s VALUE"
                .formatted(value.name(), value.author()));
      }
    }
    if (prune && !unlisted.isEmpty()) {
      plan.addWarnings(
          "--prune keeps the variables that tasks have set: %s; to delete one, run: signalbox variable delete NAME"
              .formatted(Checks.some(unlisted)));
    }
  }

  private ChangeTogether together(List<Command> commands) {
    List<Command> others = new ArrayList<>();
    List<Setting> before = new ArrayList<>();
    List<Setting> after = new ArrayList<>();
    for (Command command : commands) {
      if (command instanceof ChangeSettings settings) {
        before.addAll(settings.before());
        after.addAll(settings.after());
      } else {
        others.add(command);
      }
    }
    AuthState now = auth.now();
    if (Lockout.follows(now, now.changed(before, after), System.currentTimeMillis())) {
      throw new ServiceException(
          ErrorCode.CLUSTER_FILE_INVALID,
          "this would lock out the last administrator; keep the role admin:* for a group of a user who is logged in, or first run: signalbox auth token create --name NAME --role 'admin:*'");
    }
    var command = new ChangeTogether(others, new ChangeSettings(before, after));
    if (Entry.encode(command).length
        > Proposals.COMMAND_BYTES_MAX - Command.Forwarded.OVERHEAD_BYTES) {
      throw new ServiceException(
          ErrorCode.CLUSTER_FILE_INVALID,
          "the changes exceed 3 MiB; first apply a part of the file, without --prune");
    }
    return command;
  }

  private static ClusterChange message(Item item, @Nullable Object before, @Nullable Object after) {
    return ClusterChange.newBuilder()
        .setKind(item.kind().word())
        .setName(item.name())
        .setAction(before == null ? "create" : after == null ? "delete" : "update")
        .setBefore(before == null ? "" : ClusterFileWriter.text(before))
        .setAfter(after == null ? "" : ClusterFileWriter.text(after))
        .build();
  }
}
