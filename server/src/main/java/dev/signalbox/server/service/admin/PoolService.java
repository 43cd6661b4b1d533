package dev.signalbox.server.service.admin;

import dev.signalbox.api.v1.DeletePoolRequest;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListPoolsRequest;
import dev.signalbox.api.v1.ListPoolsResponse;
import dev.signalbox.api.v1.Pool;
import dev.signalbox.api.v1.SetPoolRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Pools;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.text.Quoting;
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
import java.util.Optional;
import java.util.function.Predicate;

public record PoolService(ReplicatedState replica, Proposals proposals) {
  public void register(OperationTable table) {
    table.blocking(LimitServiceGrpc.getSetPoolMethod(), this::set);
    table.blocking(LimitServiceGrpc.getListPoolsMethod(), this::list);
    table.blocking(LimitServiceGrpc.getDeletePoolMethod(), this::delete);
  }

  private Pools.Frozen pools() {
    return replica.read(state -> state.readyQueues().pools().frozen());
  }

  private static Pool message(Pools.Usage pool) {
    return Pool.newBuilder()
        .setName(pool.name())
        .setSlots(pool.slots())
        .setUsed(pool.used())
        .setWaiting(pool.waiting())
        .build();
  }

  public static QueueCommand.SetPool command(Caller caller, SetPoolRequest request) {
    String name = editable(caller, request.getName());
    int slots = request.getSlots();
    if (!request.hasSlots() || slots < 0 || slots > PoolUse.SLOTS_MAX) {
      throw ApiErrors.badRequest("a pool needs a number of slots from 0 to " + PoolUse.SLOTS_MAX);
    }
    return new QueueCommand.SetPool(name, slots);
  }

  private Pool set(Caller caller, SetPoolRequest request) {
    String name = command(caller, request).name();
    int slots = request.getSlots();
    change(name, slots);
    OwnWrites.await(replica);
    Pools.Frozen pools = pools();
    return message(
        pools.sizes().has(name) ? pools.usage(name) : new Pools.Usage(name, slots, 0, 0));
  }

  private ListPoolsResponse list(Caller caller, ListPoolsRequest request) {
    int size = ListQueries.pageSize(request.getPageSize(), ListQueries.PAGE_MAX);
    Predicate<String> listed = Roles.listed(caller, ListQueries.namespace(request.getNamespace()));
    var rest = pools().after(request.getPageToken()).filter(pool -> listed.test(pool.name()));
    Page<Pool> page = Page.of(rest, size, Pools.Usage::name).map(PoolService::message);
    return ListPoolsResponse.newBuilder()
        .addAllPools(page.items())
        .setNextPageToken(page.nextToken())
        .build();
  }

  public Pool delete(Caller caller, DeletePoolRequest request) {
    String name = editable(caller, request.getName());
    Optional<String> job = replica.jobs().usingPool(name).findFirst();
    if (job.isPresent()) {
      throw new ServiceException(
          ErrorCode.POOL_IN_USE,
          "pool %s is used by %s; change or delete that job first"
              .formatted(Quoting.quote(name), Roles.shown(caller, job.get())));
    }
    change(name, -1);
    return Pool.newBuilder().setName(name).build();
  }

  private void change(String name, int slots) {
    Decision decision =
        proposals.propose(new QueueCommand.SetPool(name, slots)).toCompletableFuture().join();
    if (decision instanceof Decision.Rejected rejected) {
      throw ApiErrors.rejected(rejected);
    }
  }

  private static String editable(Caller caller, String given) {
    String name = FullName.in(FullName.DEFAULT, given);
    Optional<SpecCheck.Problem> problem = SpecCheck.fullName("pool", name);
    if (problem.isPresent()) {
      throw ApiErrors.badRequest(problem.get().toString());
    }
    Roles.require(caller, Role.EDITOR, name);
    return name;
  }
}
