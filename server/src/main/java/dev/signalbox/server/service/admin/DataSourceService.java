package dev.signalbox.server.service.admin;

import dev.signalbox.api.v1.DataSource;
import dev.signalbox.api.v1.DataSourceServiceGrpc;
import dev.signalbox.api.v1.DeleteDataSourceRequest;
import dev.signalbox.api.v1.ListDataSourcesRequest;
import dev.signalbox.api.v1.ListDataSourcesResponse;
import dev.signalbox.api.v1.SetDataSourceRequest;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.access.TaskConnections;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.jobfile.FileWatcher;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Page;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.sql.split.Dialect;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The data sources of namespaces. All calls may wait for other servers. */
public record DataSourceService(
    ReplicatedState replica, Proposals proposals, DataSources configured) {
  public void register(OperationTable table) {
    table.blocking(DataSourceServiceGrpc.getListDataSourcesMethod(), this::list);
    table.blocking(DataSourceServiceGrpc.getSetDataSourceMethod(), this::set);
    table.blocking(DataSourceServiceGrpc.getDeleteDataSourceMethod(), this::delete);
  }

  ListDataSourcesResponse list(Caller caller, ListDataSourcesRequest request) {
    String namespace = request.getNamespace().isEmpty() ? FullName.DEFAULT : request.getNamespace();
    NavigableMap<String, Supplier<DataSource>> all = new TreeMap<>();
    for (String name : sharedWith(caller, namespace)) {
      all.put(name, () -> DataSource.newBuilder().setName(name).setKind(kind(name)).build());
    }
    for (SharedValue value : replica.values().all(Kind.DATA_SOURCE)) {
      if (FullName.namespace(value.name()).equals(namespace)
          && StoredSource.of(value).isDatabase()) {
        all.put(FullName.name(value.name()), () -> message(value));
      }
    }
    Page<DataSource> page = page(all, request.getPageSize(), request.getPageToken());
    return ListDataSourcesResponse.newBuilder()
        .addAllDataSources(page.items())
        .setNextPageToken(page.nextToken())
        .build();
  }

  /** The data sources of the server's configuration that a namespace may use. */
  List<String> sharedWith(Caller caller, String namespace) {
    Roles.require(caller, Role.VIEWER, ListQueries.namespace(namespace));
    return configured.names().stream()
        .filter(name -> PolicyCheck.allowsSource(policy(namespace), List.of(name)))
        .toList();
  }

  static <T> Page<T> page(NavigableMap<String, Supplier<T>> all, int pageSize, String token) {
    int size = ListQueries.pageSize(pageSize, Page.WHOLE);
    return Page.of(all.tailMap(token, false).entrySet().stream(), size, Map.Entry::getKey)
        .map(each -> each.getValue().get());
  }

  DataSource set(Caller caller, SetDataSourceRequest request) {
    return message(store(caller, request, Map.of()));
  }

  SharedValue store(Caller caller, SetDataSourceRequest request, Map<String, String> options) {
    String name = editable(caller, request.getName());
    requireKind(name, Connection.DATABASE);
    if (configured.isKnown(FullName.name(name))) {
      // The name would silently select the server's database wherever the namespace's is missing.
      throw invalid(
          "all namespaces share the data source "
              + Quoting.quote(FullName.name(name))
              + " of the server; choose another name");
    }
    boolean admin = caller.grants().allowsEverywhere(Role.ADMIN);
    var source =
        new StoredSource(
            request.getUrl(),
            request.getUser(),
            request.getPasswordSecret(),
            admin,
            Connection.DATABASE,
            options);
    validate(source);
    Optional<String> forbidden = forbidden(name, source);
    if (forbidden.isPresent() && !admin) {
      throw new ServiceException(
          ErrorCode.POLICY_DENIED, ErrorCode.Status.FORBIDDEN, forbidden.get());
    }
    return store(name, source, Roles.author(caller, request.getAuthor()));
  }

  SharedValue store(String name, StoredSource source, String author) {
    change(new ValueCommand.ShareValue(Kind.DATA_SOURCE, name, source.text(), author));
    return new SharedValue(
        Kind.DATA_SOURCE, name, source.text(), author, System.currentTimeMillis());
  }

  /** All kinds share their names, so a new bucket must not silently replace a database. */
  void requireKind(String name, String kind) {
    String old =
        replica
            .values()
            .get(Kind.DATA_SOURCE, name)
            .map(value -> StoredSource.of(value).kind())
            .orElse(kind);
    if (!old.equals(kind)) {
      throw new ServiceException(
          ErrorCode.CONNECTION_INVALID,
          "%s is a connection of the kind %s; choose another name, or run: signalbox connection delete %1$s"
              .formatted(name, old));
    }
  }

  DataSource delete(Caller caller, DeleteDataSourceRequest request) {
    String name = editable(caller, request.getName());
    requireKind(name, Connection.DATABASE);
    change(new ValueCommand.ShareValue(Kind.DATA_SOURCE, name, null, ""));
    return named(name).setProblem(remainingUses(name)).build();
  }

  /** Names the jobs that use a connection; empty for none. A file watcher counts as its job. */
  String remainingUses(String name) {
    List<String> jobs =
        replica
            .jobs()
            .inNamespace(FullName.namespace(name))
            .filter(
                job ->
                    job.spec().allTasks().stream()
                        .flatMap(
                            task ->
                                Stream.concat(
                                    TaskConnections.written(task).stream(), Datasource.all(task)))
                        .anyMatch(FullName.name(name)::equals))
            .map(job -> FileWatcher.ownerOf(job.name(), job::spec).orElse(job.name()))
            .distinct()
            .toList();
    return jobs.isEmpty() ? "" : "jobs that still name it: " + String.join(", ", jobs);
  }

  static String editable(Caller caller, String given) {
    String name = FullName.in(FullName.DEFAULT, given);
    if (!FullName.is(name)) {
      // The error omits the name, because it may be a URL with a password.
      throw invalid("write the name as NAME or NAMESPACE/NAME, with letters, digits, _ - and .");
    }
    Roles.require(caller, Role.EDITOR, name);
    return name;
  }

  private static void validate(StoredSource source) {
    String url = source.url();
    if (!Datasource.isPlainUrl(Datasource.withoutPublicParts(url))
        || !url.matches("(?!.*\\$\\{)\\P{Cntrl}{1,1024}")) {
      throw invalid(
          "give a URL such as postgresql://USER@HOST:5432/DATABASE, of at most 1024 bytes, without variables or a password; put the password into a secret, and use --password-secret");
    }
    if (Datasource.isFile(url) && !Datasource.path(url).startsWith("/")) {
      throw invalid("the path of a database file must be absolute, as in duckdb:/data/dev.duckdb");
    }
    Optional<String> dialect = Dialect.optionProblem(url);
    if (dialect.isPresent()) {
      throw invalid("the URL " + dialect.get());
    }
    if (!source.user().matches("\\P{Cntrl}{0,256}")) {
      throw invalid("the user must be one line of at most 256 characters");
    }
    if (!source.passwordSecret().isEmpty() && !Bounds.isName(source.passwordSecret())) {
      throw invalid("name a secret of the data source's own namespace, without the namespace");
    }
  }

  Optional<String> forbidden(String name, StoredSource source) {
    List<String> entries = SourceLogin.of(FullName.name(name), source).policyEntries();
    return PolicyCheck.allowsSource(policy(FullName.namespace(name)), entries)
        ? Optional.empty()
        : Optional.of(
            "the policy of namespace %s does not allow the data source %s. See: signalbox namespace policy get %1$s"
                .formatted(FullName.namespace(name), Quoting.quote(entries.getFirst())));
  }

  void change(ValueCommand.ShareValue command) {
    if (proposals.propose(command).toCompletableFuture().join()
        instanceof Decision.Rejected rejected) {
      throw rejected.reason() == Decision.Reason.UNKNOWN_VALUE
          ? new ServiceException(
              ErrorCode.DATA_SOURCE_NOT_FOUND,
              "namespace %s has no data source %s of its own"
                  .formatted(
                      FullName.namespace(command.name()),
                      Quoting.quote(FullName.name(command.name()))))
          : ApiErrors.rejected(rejected);
    }
  }

  private DataSource message(SharedValue value) {
    StoredSource source = StoredSource.of(value);

    return named(value.name())
        .setKind(kind(source.url()))
        .setUrl(source.url())
        .setUser(source.user())
        .setPasswordSecret(source.passwordSecret())
        .setAuthor(value.author())
        .setTime(RunMessages.time(value.timeMs()))
        .setProblem(forbidden(value.name(), source).orElseGet(() -> missingSecret(value)))
        .build();
  }

  /** Empty if the connection has all its secrets. */
  String missingSecret(SharedValue value) {
    String namespace = FullName.namespace(value.name());
    return StoredSource.of(value).connection("").secrets().stream()
        .filter(
            secret -> replica.values().get(Kind.SECRET, FullName.in(namespace, secret)).isEmpty())
        .findFirst()
        .map(secret -> TaskSecrets.missing(namespace, secret))
        .orElse("");
  }

  private static DataSource.Builder named(String fullName) {
    return DataSource.newBuilder()
        .setNamespace(FullName.namespace(fullName))
        .setName(FullName.name(fullName));
  }

  private String kind(String source) {
    String kind = configured.kind(source);
    return kind.equals("postgres") ? "postgresql" : kind;
  }

  NamespacePolicy policy(String namespace) {
    return NamespacePolicy.effective(replica.state().auth(), namespace);
  }

  private static ServiceException invalid(String why) {
    return new ServiceException(ErrorCode.DATA_SOURCE_INVALID, why);
  }
}
