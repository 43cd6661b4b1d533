package dev.signalbox.server.service.admin;

import dev.signalbox.api.v1.DeleteQueueRequest;
import dev.signalbox.api.v1.GetNamespaceUsageRequest;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListNamespacesRequest;
import dev.signalbox.api.v1.ListNamespacesResponse;
import dev.signalbox.api.v1.ListQueuesRequest;
import dev.signalbox.api.v1.ListQueuesResponse;
import dev.signalbox.api.v1.Namespace;
import dev.signalbox.api.v1.NamespaceUsage;
import dev.signalbox.api.v1.Queue;
import dev.signalbox.api.v1.SetNamespaceRequest;
import dev.signalbox.api.v1.SetQueueRequest;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.NamespaceLoad;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.state.Holders;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Page;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.wire.ResourceMessages;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The API calls for queues and namespaces. Each may block on other servers. */
public record LimitService(ReplicatedState replica, Proposals proposals) {
  private static final int HOLDERS_DEFAULT = 5;

  public void register(OperationTable table) {
    table.blocking(LimitServiceGrpc.getSetQueueMethod(), this::setQueue);
    table.blocking(LimitServiceGrpc.getListQueuesMethod(), this::listQueues);
    table.blocking(LimitServiceGrpc.getDeleteQueueMethod(), this::deleteQueue);
    table.blocking(LimitServiceGrpc.getSetNamespaceMethod(), this::setNamespace);
    table.pooled(LimitServiceGrpc.getListNamespacesMethod(), this::listNamespaces);
    table.pooled(LimitServiceGrpc.getGetNamespaceUsageMethod(), this::getUsage);
  }

  public Queue setQueue(Caller caller, SetQueueRequest request) {
    QueueCommand.SetQueue command = command(caller, request);
    change(command);
    return queue(command.name());
  }

  public static QueueCommand.SetQueue command(Caller caller, SetQueueRequest request) {
    String name = editable(caller, request.getName());
    int concurrency = request.getConcurrency();
    if (concurrency < 1 || concurrency > Bounds.CONCURRENCY_MAX) {
      throw rejected(
          "a queue's concurrency must be from 1 to %d, not %d"
              .formatted(Bounds.CONCURRENCY_MAX, concurrency));
    }
    return new QueueCommand.SetQueue(name, concurrency);
  }

  public Queue deleteQueue(Caller caller, DeleteQueueRequest request) {
    String name = editable(caller, request.getName());
    if (name.equals(JobSpec.QUEUE_DEFAULT)) {
      throw rejected("the queue \"default\" cannot be deleted, but its limit can be changed");
    }
    // The state checks this again, but cannot know whether the caller may see the job's name.
    Optional<String> job = replica.jobs().inQueue(name).findFirst();
    if (job.isPresent()) {
      throw new ServiceException(
          ErrorCode.QUEUE_IN_USE,
          (Roles.sees(caller, job.get()) ? "job " : "")
              + Roles.shown(caller, job.get())
              + " runs in queue "
              + name
              + "; give it another queue first");
    }
    change(new QueueCommand.SetQueue(name, 0));
    return Queue.newBuilder().setName(name).build();
  }

  public ListQueuesResponse listQueues(Caller caller, ListQueuesRequest request) {
    int size = ListQueries.pageSize(request.getPageSize(), ListQueries.PAGE_MAX);
    String filter = ListQueries.namespace(request.getNamespace());
    Predicate<String> listed =
        Roles.listed(caller, filter)
            .or(name -> filter.isEmpty() && name.equals(JobSpec.QUEUE_DEFAULT));
    Stream<RunQueue> rest =
        replica.read(state -> state.readyQueues().queuesAfter(request.getPageToken())).stream()
            .filter(queue -> queue.concurrency() > 0 && listed.test(queue.name()));
    Page<Queue> page = Page.of(rest, size, RunQueue::name).map(LimitService::message);
    return ListQueuesResponse.newBuilder()
        .addAllQueues(page.items())
        .setNextPageToken(page.nextToken())
        .build();
  }

  public Namespace setNamespace(Caller caller, SetNamespaceRequest request) {
    String name = request.getName();
    int weight = request.getWeight();
    checkNamespace(name);
    if (weight < 1 || weight > NamespaceLoad.WEIGHT_MAX) {
      throw ApiErrors.badRequest(
          "weight " + weight + " must be from 1 to " + NamespaceLoad.WEIGHT_MAX);
    }
    change(new QueueCommand.WeighNamespace(name, weight));
    return Namespace.newBuilder().setName(name).setWeight(weight).build();
  }

  private ListNamespacesResponse listNamespaces(
      Caller caller, ListNamespacesRequest request, Runnable checkpoint) {
    record Use(ByName<NamespaceLoad> loads, Quotas quotas) {}
    int size = ListQueries.pageSize(request.getPageSize(), Page.WHOLE);
    Use use =
        replica.read(
            state ->
                new Use(
                    state.readyQueues().namespaces().all(), state.readyQueues().quotas().frozen()));
    StateBudget budget = replica.state().budget();
    var names = new TreeSet<>(use.loads().names().toList());
    use.quotas().namespaces().forEach(names::add);
    budget.namespaces().stream()
        .filter(
            name ->
                budget.bytes(name)
                    > budget.bytes(name, StateKind.REQUEST_IDS)
                        + budget.bytes(name, StateKind.TOKENS))
        .forEach(names::add);
    names.removeIf(
        name ->
            name.compareTo(request.getPageToken()) <= 0
                || !caller.grants().allows(Role.VIEWER, name));
    Page<String> page = Page.of(names.stream(), size, name -> name);
    var answer = ListNamespacesResponse.newBuilder().setNextPageToken(page.nextToken());
    for (String name : page.items()) {
      checkpoint.run();
      NamespaceLoad each = use.loads().getOrDefault(name, NamespaceLoad.idle(name));
      Quotas.Usage usage = use.quotas().usage(name);
      answer
          .addNamespacesBuilder()
          .setName(each.name())
          .setWeight(each.weight())
          .setRunning(each.running())
          .setWaiting(each.waiting())
          .setRunningTasks(usage.tasks())
          .setLiveRuns(usage.runs())
          .setStoredBytes(usage.storedBytes())
          .setTasksMax(usage.quota().tasksMax())
          .setRunsMax(usage.quota().runsMax())
          .setStoredBytesMax(usage.quota().storedBytesMax())
          .addAllResources(ResourceMessages.usage(usage.resources(), usage.quota().resourcesMax()))
          .setStateBytes(budget.bytes(each.name()))
          .setStateBytesMax(budget.limitBytes(each.name()));
    }
    return answer.build();
  }

  private NamespaceUsage getUsage(
      Caller caller, GetNamespaceUsageRequest request, Runnable checkpoint) {
    String name = request.getNamespace();
    checkNamespace(name);
    caller.require(Role.VIEWER, name);
    int holdersMax = request.getHoldersMax() == 0 ? HOLDERS_DEFAULT : request.getHoldersMax();
    if (holdersMax < 1 || holdersMax > ListQueries.PAGE_MAX) {
      throw ApiErrors.badRequest("holders_max must be from 1 to " + ListQueries.PAGE_MAX);
    }
    StateBudget budget = replica.state().budget();
    return NamespaceUsage.newBuilder()
        .setNamespace(name)
        .setStateBytes(budget.bytes(name))
        .setStateBytesMax(budget.limitBytes(name))
        .addAllKinds(
            Stream.of(StateKind.values())
                .filter(kind -> budget.bytes(name, kind) > 0)
                .map(kind -> usage(name, kind, holdersMax, checkpoint))
                .sorted(Comparator.comparingLong(NamespaceUsage.Kind::getBytes).reversed())
                .toList())
        .build();
  }

  private NamespaceUsage.Kind usage(
      String namespace, StateKind kind, int holdersMax, Runnable checkpoint) {
    StateBudget budget = replica.state().budget();
    List<Holders.Holder> holders = Holders.of(replica.state(), namespace, kind, checkpoint);
    var message =
        NamespaceUsage.Kind.newBuilder()
            .setName(kind.word())
            .setBytes(budget.bytes(namespace, kind))
            .setCount(budget.count(namespace, kind))
            .setRemedy(kind.remedy())
            .setOmittedHolders(Math.max(0, holders.size() - holdersMax));
    for (Holders.Holder each : holders.subList(0, Math.min(holders.size(), holdersMax))) {
      message
          .addHoldersBuilder()
          .setName(each.name())
          .setBytes(each.bytes())
          .setCount(each.count());
    }
    return message.build();
  }

  private Queue queue(String name) {
    OwnWrites.await(replica);
    return replica
        .read(state -> state.queue(name))
        .filter(queue -> queue.concurrency() > 0)
        .map(LimitService::message)
        .orElse(Queue.newBuilder().setName(name).build());
  }

  private void change(Command command) {
    Decision decision = proposals.propose(command).toCompletableFuture().join();
    if (decision instanceof Decision.Rejected rejected) {
      throw ApiErrors.rejected(rejected);
    }
  }

  private static void checkNamespace(String name) {
    Optional<SpecCheck.Problem> problem = SpecCheck.name("namespace", name);
    if (problem.isPresent()) {
      throw ApiErrors.badRequest(problem.get().toString());
    }
  }

  private static String editable(Caller caller, String given) {
    String name = FullName.in(FullName.DEFAULT, given);
    SpecCheck.fullName("queue", name)
        .ifPresent(
            problem -> {
              throw rejected(problem.toString());
            });
    if (name.equals(JobSpec.QUEUE_DEFAULT)) {
      // All namespaces share the default queue.
      caller.require(Role.EDITOR, Grants.EVERY);
    }
    Roles.require(caller, Role.EDITOR, name);
    return name;
  }

  private static ServiceException rejected(String why) {
    return new ServiceException(ErrorCode.QUEUE_INVALID, why);
  }

  private static Queue message(RunQueue queue) {
    return Queue.newBuilder()
        .setName(queue.name())
        .setConcurrency(queue.concurrency())
        .setRunning(queue.running())
        .setWaiting(queue.waiting())
        .build();
  }
}
