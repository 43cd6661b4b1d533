package dev.signalbox.cli.command.admin;

import dev.signalbox.api.v1.GetNamespaceUsageRequest;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListNamespacesRequest;
import dev.signalbox.api.v1.Namespace;
import dev.signalbox.api.v1.NamespaceUsage;
import dev.signalbox.api.v1.SetNamespaceRequest;
import dev.signalbox.cli.session.CommandGroup;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Table.Cell;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.wire.ResourceMessages;
import dev.signalbox.wire.doctor.Checks;
import java.util.List;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "namespace",
    customSynopsis = "signalbox namespace set|list|usage|policy [NAME] [OPTIONS]",
    description = "Manage each namespace's fair share and policy.",
    footer = {"Example:", "  signalbox namespace set team-a --weight 3"})
public final class NamespaceCommand extends CommandGroup {

  public NamespaceCommand(ProcessContext context) {
    super(context);
  }

  @Command(
      description = {
        "Set the fair-share weight of a namespace.",
        "",
        "Namespaces share workers and queues in proportion to their weights."
      },
      footer = {"Example:", "  signalbox namespace set team-a --weight 3"})
  void set(
      @Parameters(paramLabel = "NAME", description = "The name of the namespace.") String name,
      @Option(
              names = "--weight",
              paramLabel = "N",
              required = true,
              description =
                  "The weight, from 1 to 1000. A namespace has weight 1 until you set it.")
          int weight,
      @Mixin TargetOptions target) {
    var request = SetNamespaceRequest.newBuilder().setName(name).setWeight(weight).build();
    Namespace set = target.call(context, LimitServiceGrpc.getSetNamespaceMethod(), request);
    target.printer(context).line(set, set.getName() + " has weight " + set.getWeight());
  }

  @Command(description = "List namespaces with their weights, usage and quotas.")
  void list(@Mixin TargetOptions target) {
    var request = ListNamespacesRequest.newBuilder().setPageSize(1_000).build();
    var response = target.list(context, LimitServiceGrpc.getListNamespacesMethod(), request);
    List<Namespace> all = response.getNamespacesList();
    target.printer(context).list(all, "no active namespaces", () -> text(all));
  }

  @Command(description = "Show what a namespace holds in the replicated state, and how to free it.")
  void usage(
      @Parameters(paramLabel = "NAME", description = "The name of the namespace.") String name,
      @Option(
              names = "--top",
              paramLabel = "N",
              defaultValue = "5",
              description = "How many holders of each kind to list, up to 1000. Default: 5.")
          int top,
      @Mixin TargetOptions target) {
    var request = GetNamespaceUsageRequest.newBuilder().setNamespace(name).setHoldersMax(top);
    var usage =
        target.call(context, LimitServiceGrpc.getGetNamespaceUsageMethod(), request.build());
    target.printer(context).document(usage, () -> text(usage));
  }

  private String text(NamespaceUsage usage) {
    Table table = new Table("KIND", "SIZE", "COUNT", "TO FREE IT");
    for (NamespaceUsage.Kind kind : usage.getKindsList()) {
      table.row(kind.getName(), size(kind.getBytes()), kind.getCount(), kind.getRemedy());
      for (NamespaceUsage.Holder each : kind.getHoldersList()) {
        table.row("  " + Cells.printable(each.getName()), size(each.getBytes()), each.getCount());
      }
      if (kind.getOmittedHolders() > 0) {
        table.row("  and " + kind.getOmittedHolders() + " more");
      }
    }
    return "%s uses %s\n%s"
        .formatted(
            usage.getNamespace(),
            share(usage.getStateBytes(), usage.getStateBytesMax(), ByteSizes::text),
            usage.getKindsCount() == 0 ? "" : "\n" + table.text(context.terminal()));
  }

  private static Cell size(long bytes) {
    return Cell.right(ByteSizes.text(bytes));
  }

  private static String share(long used, long limit, LongFunction<String> format) {
    return format.apply(used) + (limit == 0 ? "" : " of " + format.apply(limit));
  }

  private String text(List<Namespace> namespaces) {
    Table table =
        new Table(
            "NAMESPACE", "WEIGHT", "RUNNING", "WAITING", "TASKS", "LIVE RUNS", "STORED", "STATE");
    for (Namespace each : namespaces) {
      table.row(
          each.getName(),
          each.getWeight(),
          each.getRunning(),
          each.getWaiting(),
          share(each.getRunningTasks(), each.getTasksMax(), Long::toString),
          share(each.getLiveRuns(), each.getRunsMax(), Long::toString),
          share(each.getStoredBytes(), each.getStoredBytesMax(), Checks::bytes),
          share(each.getStateBytes(), each.getStateBytesMax(), ByteSizes::text));
    }
    StringBuilder text = new StringBuilder(table.text(context.terminal()));
    for (Namespace each : namespaces) {
      if (each.getResourcesCount() > 0) {
        text.append(each.getName() + ": " + ResourceMessages.text(each.getResourcesList()) + "\n");
      }
    }
    return text.toString();
  }
}
