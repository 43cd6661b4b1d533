package dev.signalbox.server.ops.settings;

import dev.signalbox.api.v1.DeleteConnectionRequest;
import dev.signalbox.api.v1.DeletePoolRequest;
import dev.signalbox.api.v1.DeleteQueueRequest;
import dev.signalbox.api.v1.Grant;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.api.v1.SetConnectionRequest;
import dev.signalbox.api.v1.SetNamespaceRequest;
import dev.signalbox.api.v1.SetPoolRequest;
import dev.signalbox.api.v1.SetQueueRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.GroupBinding;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.NamespaceLoad;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.validation.Variables;
import dev.signalbox.jobfile.FileWatcher;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.security.auth.PolicyService;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.admin.ConnectionService;
import dev.signalbox.server.service.admin.DataSourceService;
import dev.signalbox.server.service.admin.LimitService;
import dev.signalbox.server.service.admin.PoolService;
import dev.signalbox.server.service.admin.ValueService;
import dev.signalbox.wire.doctor.Checks;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns entries into commands. It calls the services of the single API calls, and takes their
 * commands instead of proposing them, so an entry is checked exactly as such a call is.
 */
final class Changes {
  /** {@code value} is the entry's value as it would be exported; null if there would be none. */
  record Change(Command command, @Nullable Object value) {}

  private final Services services;
  private final AuthStore auth;
  private final Caller caller;
  private final String author;
  private final ReplicatedState replica;
  private final Recorder recorder = new Recorder();

  /** By namespace and variable, so that each job is searched once. */
  private final Map<String, Map<String, Set<String>>> variableUsers = new TreeMap<>();

  Changes(Services services, AuthStore auth, Caller caller, String author) {
    this.services = services;
    this.auth = auth;
    this.caller = caller;
    this.author = author;
    this.replica = auth.replica();
  }

  Change group(String name, List<Grant> grants) {
    return setting(new Item(Item.Kind.GROUP, name), auth.binding(name, grants));
  }

  Change policy(Policy request) {
    return setting(
        new Item(Item.Kind.POLICY, request.getNamespace()), new PolicyService(auth).parse(request));
  }

  private Change setting(Item item, @Nullable Setting after) {
    Optional<? extends Setting> before =
        item.kind() == Item.Kind.GROUP
            ? auth.now().get(GroupBinding.KIND, item.name())
            : auth.now().get(NamespacePolicy.KIND, item.name());
    return new Change(
        new ChangeSettings(
            List.copyOf(before.stream().toList()), Stream.ofNullable(after).toList()),
        after == null ? null : ClusterFileWriter.value(after));
  }

  Change weight(String name, int weight) {
    limits()
        .setNamespace(
            caller, SetNamespaceRequest.newBuilder().setName(name).setWeight(weight).build());
    return recorded(weight == NamespaceLoad.WEIGHT_DEFAULT ? null : weight);
  }

  Change queue(String name, int concurrency) {
    var request = SetQueueRequest.newBuilder().setName(name).setConcurrency(concurrency);
    return new Change(LimitService.command(caller, request.build()), concurrency);
  }

  Change pool(String name, int slots) {
    var request = SetPoolRequest.newBuilder().setName(name).setSlots(slots);
    return new Change(PoolService.command(caller, request.build()), slots);
  }

  Change variable(String name, String value) {
    var request = SetValueRequest.newBuilder().setName(name).setValue(value).setAuthor(author);
    ValueService.ofVariables(replica, recorder).set(caller, request.build());
    return recorded(value);
  }

  Change connection(String name, String kind, Map<String, String> options) {
    var request = SetConnectionRequest.newBuilder().setName(name).setKind(kind).setAuthor(author);
    connections().set(caller, request.putAllOptions(options).build());
    String text = Objects.requireNonNull(((ValueCommand.ShareValue) recorder.last()).text());
    return recorded(
        ClusterFileWriter.value(new SharedValue(SharedValue.Kind.DATA_SOURCE, name, text, "", 0)));
  }

  /** Throws if the entry is still in use. {@code warnings} gets what else its deletion affects. */
  Change deletion(Item item, Consumer<String> warnings) {
    String name = item.name();
    switch (item.kind()) {
      case GROUP, POLICY -> {
        return setting(item, null);
      }
      case WEIGHT -> {
        return weight(name, NamespaceLoad.WEIGHT_DEFAULT);
      }
      case QUEUE -> {
        limits().deleteQueue(caller, DeleteQueueRequest.newBuilder().setName(name).build());
        if (replica
            .read(state -> state.queue(name).filter(q -> q.running() + q.waiting() > 0))
            .isPresent()) {
          warnings.accept(item + " has live runs, so applying fails until they have ended");
        }
      }
      case POOL ->
          new PoolService(replica, recorder)
              .delete(caller, DeletePoolRequest.newBuilder().setName(name).build());
      case VARIABLE -> {
        recorder.last = new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, name, null, "");
        Set<String> jobs =
            variableUsers
                .computeIfAbsent(FullName.namespace(name), this::usersOfVariables)
                .get(FullName.name(name));
        if (jobs != null) {
          warnings.accept(item + " is deleted; jobs that still use it: " + Checks.some(jobs));
        }
      }
      case CONNECTION -> {
        var request = DeleteConnectionRequest.newBuilder().setName(name).build();
        Optional.of(connections().delete(caller, request).getProblem())
            .filter(problem -> !problem.isEmpty())
            .ifPresent(problem -> warnings.accept(item + " is deleted; " + problem));
      }
      case SECRET -> throw new IllegalArgumentException("secrets are never deleted");
    }
    return recorded(null);
  }

  private Map<String, Set<String>> usersOfVariables(String namespace) {
    Map<String, Set<String>> users = new TreeMap<>();
    for (RegisteredJob job : replica.jobs().inNamespace(namespace).toList()) {
      Set<String> names = new TreeSet<>(Variables.expected(job.spec()));
      names.addAll(job.schedule().on().variables());
      job.spec().allTasks().forEach(task -> names.addAll(task.get(TaskOption.READS_VARS)));
      String owner = FileWatcher.ownerOf(job.name(), job::spec).orElse(job.name());
      names.forEach(name -> users.computeIfAbsent(name, _ -> new TreeSet<>()).add(owner));
    }
    return users;
  }

  private Change recorded(@Nullable Object value) {
    return new Change(recorder.last(), value);
  }

  private LimitService limits() {
    return new LimitService(replica, recorder);
  }

  private ConnectionService connections() {
    return new ConnectionService(
        new DataSourceService(replica, recorder, services.sources()),
        services.jobs().rules().alerts());
  }

  /** Accepts each command without applying it. */
  private static final class Recorder implements Proposals {
    private @Nullable Command last;

    Command last() {
      return Objects.requireNonNull(last);
    }

    @Override
    public CompletionStage<Decision> propose(Command command) {
      last = command;
      return CompletableFuture.completedStage(
          new Decision.Accepted(List.of(), List.of(), null, List.of()));
    }

    @Override
    public List<CompletionStage<Decision>> submitAll(List<Submission> submissions) {
      throw new UnsupportedOperationException("a cluster file starts no run");
    }

    @Override
    public CompletionStage<Decision> cancel(RunId run, StopCause cause, String message) {
      throw new UnsupportedOperationException("a cluster file cancels no run");
    }

    @Override
    public Optional<String> rejection() {
      return Optional.empty();
    }
  }
}
