package dev.signalbox.cli.connect;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.ClearTaskStateRequest;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.api.v1.PlanRetryRequest;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.api.v1.RecentRunsRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.RunStatisticsGrpc;
import dev.signalbox.api.v1.SecretStoreSettings;
import dev.signalbox.api.v1.SendEventRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.api.v1.UpdateDatasetRequest;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.level.FeatureLevel;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Detects requests that the server is too old for. Protobuf ignores unknown fields, so an old
 * server would accept some of them and, for example, run a job without its timeout.
 */
public final class OldServer implements ClientInterceptor {
  private static final int PROBE_SECONDS = 10;

  /** Matches a variable in a data source, which an older server would take as a literal name. */
  private static final Pattern VARIABLE_SOURCE =
      Pattern.compile("\\bdatasource\"?:\\s*[^\\s,]*\\$\\{vars\\.");

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void sendMessage(Q request) {
        List<String> features = ignoredByFirstRelease(request);
        if (!features.isEmpty() && isFirstRelease(next)) {
          throw unsupported(features);
        }
        List<String> filters = request instanceof ListRequest list ? newFilters(list) : List.of();
        if (!filters.isEmpty() && lacksRunFilters(next)) {
          throw unsupported(filters);
        }
        List<String> options = sinceLevel4(request);
        if (!options.isEmpty() && supportedLevel(next) < FeatureLevel.L4.number()) {
          throw unsupported(options);
        }
        List<String> newest = sinceLevel5(request);
        if (!newest.isEmpty() && supportedLevel(next) < FeatureLevel.L5.number()) {
          throw unsupported(newest);
        }
        List<String> latest = sinceLevel6(request);
        if (!latest.isEmpty() && supportedLevel(next) < FeatureLevel.L6.number()) {
          throw unsupported(latest);
        }
        if (request instanceof UpdateDatasetRequest update
            && update.getEmpty()
            && supportedLevel(next) < FeatureLevel.L7.number()) {
          throw unsupported(List.of("--empty"));
        }
        if (request instanceof ListRequest list
            && !list.getWarning().isEmpty()
            && supportedLevel(next) < FeatureLevel.L7.number()) {
          throw unsupported(List.of("--warning"));
        }
        super.sendMessage(request);
      }
    };
  }

  private static List<String> sinceLevel6(Object request) {
    return inUse(
        switch (request) {
          case UpdateDatasetRequest update -> Map.of("--key", !update.getKey().isEmpty());
          case GetDatasetRequest get -> Map.of("--key", !get.getKey().isEmpty());
          case BackfillRequest backfill -> Map.of("--key", backfill.getKeysCount() > 0);
          case Policy policy -> Map.of("--addresses", policy.getAddressesCount() > 0);
          case DrainRequest drain -> Map.of("--deadline", drain.hasDeadline());
          case SecretStoreSettings store ->
              Map.of("--sts-address", !store.getStsAddress().isEmpty());
          default -> Map.of();
        });
  }

  private static StatusRuntimeException unsupported(List<String> features) {
    return Status.UNIMPLEMENTED
        .withDescription("it does not support " + String.join(", ", features))
        .asRuntimeException();
  }

  /** The request's filters that servers of the first two releases would ignore. */
  private static List<String> newFilters(ListRequest list) {
    Map<String, Boolean> used = new TreeMap<>();
    used.put("--search", !list.getSearch().isEmpty());
    used.put("--cause", list.getCausesCount() > 0);
    used.put("--backfill", !list.getBackfill().isEmpty());
    used.put("--started-by", !list.getStartedBy().isEmpty());
    used.put("--late", list.getLate());
    return inUse(used);
  }

  private static List<String> inUse(Map<String, Boolean> features) {
    return features.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).toList();
  }

  private static boolean hasVariableSource(JobDocument document) {
    return VARIABLE_SOURCE.matcher(document.getText()).find();
  }

  private static List<String> sinceLevel4(Object request) {
    Map<String, Boolean> used = new TreeMap<>();
    if (request instanceof ApplyJobsRequest apply) {
      used.put(
          "variables in datasource",
          apply.getDocumentsList().stream().anyMatch(OldServer::hasVariableSource));
    }
    if (request instanceof RunRequest run) {
      used.put("--latest", run.getRetryOptions().getLatest());
      used.put("--task", run.getTasksCount() > 0);
      used.put(
          "variables in datasource",
          hasVariableSource(run.getDocument())
              || run.getSpec().getTasksList().stream()
                  .anyMatch(task -> EarlyVariables.areIn(task.getSql().getDatasource())));
    } else if (request instanceof SendEventRequest event) {
      used.put("--namespace", !event.getNamespace().isEmpty());
    } else if (request instanceof PauseJobRequest pause) {
      used.put("--skip-missed", pause.getSkipMissed());
    } else if (request instanceof Policy policy) {
      used.put(
          "quotas",
          policy.getTasksMax() != 0 || policy.getRunsMax() != 0 || policy.getStoredBytesMax() != 0);
      used.put("worker pools", policy.getWorkersCount() + policy.getReservedWorkersCount() > 0);
      used.put("--umask", !policy.getUmask().isEmpty());
    } else if (request instanceof PlanRetryRequest) {
      used.put("--dry-run", true);
    } else if (request instanceof ListRequest list) {
      used.put("--unresolved", list.getUnresolved());
      used.put("--error", !list.getError().isEmpty());
    } else if (request instanceof ListJobsRequest jobs) {
      used.put("--tag", jobs.getTagsCount() > 0);
      used.put("--failing", jobs.getFailing());
      used.put("--paused", jobs.getPaused());
      used.put("--owner", !jobs.getOwner().isEmpty());
    } else if (request instanceof BackfillRequest backfill) {
      used.put("--only", backfill.getOnlyCount() > 0);
      used.put("--param", backfill.getParamsCount() > 0);
    }
    return inUse(used);
  }

  private static List<String> sinceLevel5(Object request) {
    Map<String, Boolean> used = new TreeMap<>();
    if (request instanceof RunRequest run) {
      used.put("--from", !run.getFromRun().isEmpty());
    } else if (request instanceof ClearTaskStateRequest clear) {
      used.put("--all", clear.getAll());
    } else if (request instanceof Policy policy) {
      used.put("--resources-max", policy.getResourcesMaxCount() > 0);
      used.put("--default-resources", policy.getDefaultResourcesCount() > 0);
      used.put("--state-max", policy.getStateBytesMax() > 0);
      used.put("--pod-templates", policy.getPodTemplatesCount() > 0);
      used.put("--audiences", policy.getAudiencesCount() > 0);
    } else if (request instanceof SetValueRequest set) {
      used.put("--from", !set.getFrom().isEmpty());
    }
    return inUse(used);
  }

  private static int supportedLevel(Channel channel) {
    return SignalboxGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS)
        .getServerInfo(GetServerInfoRequest.getDefaultInstance())
        .getSupportedLevel();
  }

  /** Probes for the RunStatistics service, which came in the same release as the filters. */
  private static boolean lacksRunFilters(Channel channel) {
    return isUnimplemented(
        () ->
            RunStatisticsGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS)
                .recent(RecentRunsRequest.getDefaultInstance()));
  }

  private static List<String> ignoredByFirstRelease(Object request) {
    Map<String, Boolean> used = new TreeMap<>();
    if (request instanceof RunRequest run && run.hasSpec()) {
      used.put("--name", !run.getName().isEmpty());
      used.put("--queue", !run.getQueue().isEmpty());
      used.put("--timeout", run.hasTimeout());
      for (TaskSpec task : run.getSpec().getTasksList()) {
        used.merge("--runs-on", task.getRunsOnCount() > 0, Boolean::logicalOr);
        used.merge("task input", task.getInput(), Boolean::logicalOr);
      }
    } else if (request instanceof ListRequest list) {
      used.put("namespaces", !list.getNamespace().isEmpty());
    }
    return inUse(used);
  }

  /** The first two releases report the same version, but only the first lacks the Why call. */
  public static boolean isFirstRelease(Channel channel) {
    return isUnimplemented(
        () ->
            SignalboxGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS)
                .why(GetRequest.getDefaultInstance()));
  }

  private static boolean isUnimplemented(Runnable probe) {
    try {
      probe.run();
      return false;
    } catch (StatusRuntimeException e) {
      if (Failures.isConnection(e)) {
        throw e;
      }
      return e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
    }
  }

  /**
   * Whether an INVALID_ARGUMENT failure comes from a server of Signalbox's first release, which
   * rejects job files, job names and namespaces in that way.
   */
  static boolean rejectedAsInvalid(StatusRuntimeException failure, Channel channel) {
    try {
      return failure.getStatus().getCode() == Status.Code.INVALID_ARGUMENT
          && isFirstRelease(channel);
    } catch (StatusRuntimeException e) {
      // The probe for the server's release failed, so let the caller report the original error.
      return false;
    }
  }

  /** Reports "server too old" if the server rejected a job key that this client accepts. */
  public static CliException explainValidJob(CliException rejection, String server) {
    String line = rejection.line();
    boolean unknownKey =
        rejection.is(ErrorCode.JOB_UNKNOWN_KEY)
            || line.contains(".sql.parallel: statements run in order");
    return unknownKey ? tooOld(server, line, rejection) : rejection;
  }

  static CliException tooOld(String server, String detail, Exception cause) {
    return CliException.usage(
        ErrorCode.CLI_SERVER_TOO_OLD.message(
            ("the server (%s) is too old for this client and rejected the request (%s). Upgrade"
                    + " and restart the server. For a local server: kill $(cat DIR/server.pid)")
                .formatted(server, detail)),
        cause);
  }
}
