package dev.signalbox.server.service.admin;

import dev.signalbox.api.v1.ConnectionInfo;
import dev.signalbox.api.v1.ConnectionKind;
import dev.signalbox.api.v1.ConnectionServiceGrpc;
import dev.signalbox.api.v1.DeleteConnectionRequest;
import dev.signalbox.api.v1.ListConnectionsRequest;
import dev.signalbox.api.v1.ListConnectionsResponse;
import dev.signalbox.api.v1.SetConnectionRequest;
import dev.signalbox.api.v1.SetDataSourceRequest;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.alert.ConnectionChannels;
import dev.signalbox.server.service.alert.Receivers;
import dev.signalbox.server.service.common.Page;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.spi.connection.ConnectionOption;
import dev.signalbox.spi.connection.ConnectionType;
import dev.signalbox.spi.connection.ConnectionTypes;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The connections of namespaces. They are stored with the data sources, which are one kind of them.
 */
public record ConnectionService(DataSourceService sources, Receivers receivers) {
  private static final int OPTIONS_BYTES_MAX = 16 * 1024;
  private static final Pattern SECRET = Pattern.compile("\\$\\{secrets\\.([^}]+)}");
  private static final ConnectionType.Declaration DATABASE =
      new ConnectionType.Declaration(
          Connection.DATABASE,
          "A data source.",
          List.of(),
          List.of(
              ConnectionOption.of("url", "Such as postgresql://db.example/shop."),
              ConnectionOption.of("user", "Overrides the user in the URL."),
              ConnectionOption.ofSecret("password", "The password."),
              ConnectionOption.of("NAME", "A property of the JDBC driver.")));

  public void register(OperationTable table) {
    table.blocking(ConnectionServiceGrpc.getListConnectionsMethod(), this::list);
    table.blocking(ConnectionServiceGrpc.getSetConnectionMethod(), this::set);
    table.blocking(ConnectionServiceGrpc.getDeleteConnectionMethod(), this::delete);
  }

  private ListConnectionsResponse list(Caller caller, ListConnectionsRequest request) {
    String namespace = request.getNamespace().isEmpty() ? FullName.DEFAULT : request.getNamespace();
    NavigableMap<String, Supplier<ConnectionInfo>> all = new TreeMap<>();
    for (String name : sources.sharedWith(caller, namespace)) {
      all.put(
          name,
          () -> brief(namespace, new Connection(name, Connection.DATABASE, Map.of())).build());
    }
    stored(namespace).forEach(value -> all.put(FullName.name(value.name()), () -> message(value)));
    Page<ConnectionInfo> page =
        DataSourceService.page(all, request.getPageSize(), request.getPageToken());
    var response = ListConnectionsResponse.newBuilder().addAllConnections(page.items());
    if (request.getPageToken().isEmpty()) {
      response.addKinds(message(DATABASE));
      ConnectionTypes.installed().forEach(type -> response.addKinds(message(type)));
    }
    return response.setNextPageToken(page.nextToken()).build();
  }

  private Stream<SharedValue> stored(String namespace) {
    return sources.replica().values().all(Kind.DATA_SOURCE).stream()
        .filter(value -> FullName.namespace(value.name()).equals(namespace));
  }

  public ConnectionInfo set(Caller caller, SetConnectionRequest request) {
    String name = DataSourceService.editable(caller, request.getName());
    Map<String, String> options = options(request);
    String kind =
        request.getKind().isEmpty()
            ? kindOf(options.getOrDefault(Connection.URL, ""))
            : request.getKind();
    Connection given = new Connection(FullName.name(name), kind, options);
    if (given.isDatabase()) {
      return message(setDatabase(caller, request, given));
    }
    Connection connection =
        ConnectionTypes.find(kind).map(type -> type.completed(given)).orElse(given);
    Optional<String> problem =
        ConnectionTypes.problem(connection, false).or(() -> channelProblem(name, connection));
    if (problem.isPresent()) {
      throw invalid(problem.get());
    }
    sources.requireKind(name, kind);
    Optional<String> forbidden =
        ConnectionTypes.forbidden(connection, sources.policy(FullName.namespace(name)));
    if (forbidden.isPresent() && !caller.grants().allowsEverywhere(Role.ADMIN)) {
      throw new ServiceException(
          ErrorCode.POLICY_DENIED, ErrorCode.Status.FORBIDDEN, forbidden.get());
    }
    return message(
        sources.store(
            name,
            new StoredSource("", "", "", false, kind, connection.options()),
            Roles.author(caller, request.getAuthor())));
  }

  private static Map<String, String> options(SetConnectionRequest request) {
    if (request.getSerializedSize() > OPTIONS_BYTES_MAX) {
      throw invalid("the options exceed 16 KiB; put a long value into a secret");
    }
    Map<String, String> options = new TreeMap<>(request.getOptionsMap());
    options.values().removeIf(String::isEmpty);
    options.forEach(
        (option, value) -> {
          if (!Bounds.isName(option)) {
            throw invalid("an option's name has only letters, digits, _ - and .");
          }
          if (value.contains("\0") || !Connection.hasValidReferences(value)) {
            throw invalid(
                "the option "
                    + option
                    + " can refer only to ${secrets.NAME} and ${identity.AUDIENCE}, or be one ${secret-files.NAME} or ${identity-files.AUDIENCE}");
          }
        });
    return options;
  }

  private static String kindOf(String url) {
    String scheme = url.startsWith("/") ? "file" : Datasource.kind(url);
    if (url.startsWith("jdbc:") || Datasource.isKnownKind(scheme)) {
      return Connection.DATABASE;
    }
    // Its path is a secret, which must not be stored as the URL of an API.
    if (url.startsWith("https://hooks.slack.com/")) {
      return "slack";
    }
    return ConnectionTypes.installed().stream()
        .filter(each -> each.schemes().contains(scheme))
        .map(ConnectionType.Declaration::kind)
        .findFirst()
        .orElseThrow(
            () ->
                invalid(
                    "the URL does not say which kind this is; give an absolute path, or a URL or --kind from: signalbox connection kinds"));
  }

  private SharedValue setDatabase(Caller caller, SetConnectionRequest request, Connection given) {
    Map<String, String> rest = new TreeMap<>(given.options());
    var plain =
        SetDataSourceRequest.newBuilder()
            .setName(request.getName())
            .setAuthor(request.getAuthor())
            .setUrl(given.get(Connection.URL));
    rest.remove(Connection.URL);
    if (!Connection.hasReference(given.get("user"))) {
      plain.setUser(given.get("user"));
      rest.remove("user");
    }
    Matcher password = SECRET.matcher(given.get("password"));
    if (password.matches()) {
      plain.setPasswordSecret(password.group(1));
      rest.remove("password");
    }
    rest.forEach(
        (option, value) -> {
          if (Datasource.kind(plain.getUrl()).matches("duckdb|sqlite")) {
            throw invalid("DuckDB and SQLite take no option " + option);
          }
          if (!Connection.hasReference(value) && Datasource.isSecretOption(option, value)) {
            throw invalid(ConnectionTypes.needsSecret(option));
          }
        });
    return sources.store(caller, plain.build(), rest);
  }

  private Optional<String> channelProblem(String name, Connection connection) {
    if (!ConnectionChannels.takesAlerts(connection.kind())) {
      return Optional.empty();
    }
    if (receivers.names().contains(connection.name())) {
      return Optional.of("the servers have an alert channel of this name; choose another");
    }
    if (Connection.hasReference(connection.get("alerts"))) {
      return Optional.of("the option alerts takes no reference");
    }
    long others =
        stored(FullName.namespace(name))
            .filter(
                each ->
                    !each.name().equals(name)
                        && ConnectionChannels.takesAlerts(StoredSource.of(each).kind()))
            .count();
    return Optional.of(
            "a namespace can have " + JobAlerts.CHANNELS_MAX + " connections for messages")
        .filter(_ -> others >= JobAlerts.CHANNELS_MAX);
  }

  public ConnectionInfo delete(Caller caller, DeleteConnectionRequest request) {
    String name = DataSourceService.editable(caller, request.getName());
    SharedValue old =
        sources
            .replica()
            .values()
            .get(Kind.DATA_SOURCE, name)
            .orElseThrow(
                () ->
                    new ServiceException(
                        ErrorCode.CONNECTION_NOT_FOUND,
                        "there is no connection " + Quoting.quote(name)));
    sources
        .replica()
        .jobs()
        .inNamespace(FullName.namespace(name))
        .filter(
            job ->
                job.alerts().to().contains(FullName.name(name))
                    && !receivers.names().contains(FullName.name(name)))
        .findFirst()
        .ifPresent(
            job -> {
              throw invalid(
                  job.name()
                      + " would lose its alerts; remove the connection from its \"alerts\" first");
            });
    String consequences = consequencesOfDeleting(name);
    sources.change(new ValueCommand.ShareValue(Kind.DATA_SOURCE, name, null, ""));
    return message(old).toBuilder().setProblem(consequences).build();
  }

  private String consequencesOfDeleting(String name) {
    int alerts =
        sources.replica().alerts().outboxes().stream()
            .filter(
                box ->
                    box.channel().isConnection()
                        && FullName.in(FullName.DEFAULT, box.channel().name()).equals(name))
            .mapToInt(AlertService::waiting)
            .sum();
    return Stream.of(
            sources.remainingUses(name),
            alerts == 0 ? "" : "undelivered alerts that were dropped: " + alerts)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private ConnectionInfo message(SharedValue value) {
    StoredSource stored = StoredSource.of(value);
    String namespace = FullName.namespace(value.name());
    Connection connection = stored.connection(FullName.name(value.name()));
    Optional<String> problem =
        stored.isDatabase()
            ? sources.forbidden(value.name(), stored)
            : ConnectionTypes.problem(connection, false)
                .or(() -> ConnectionTypes.forbidden(connection, sources.policy(namespace)));
    return brief(namespace, connection)
        .setNamespace(namespace)
        .setAuthor(value.author())
        .setTime(RunMessages.time(value.timeMs()))
        .setProblem(problem.orElseGet(() -> sources.missingSecret(value)))
        .build();
  }

  private ConnectionInfo.Builder brief(String namespace, Connection connection) {
    boolean oracle =
        sources
            .configured()
            .kind(connection.options().getOrDefault(Connection.URL, connection.name()))
            .equals("oracle");
    String name = JsonArray.quoted(connection.name());
    String task =
        connection.isDatabase()
            ? "datasource: " + name + "\nsql: SELECT 1" + (oracle ? " FROM dual" : "")
            : "test-connection: {via: " + name + "}";
    return ConnectionInfo.newBuilder()
        .setName(connection.name())
        .setKind(connection.kind())
        .putAllOptions(connection.options())
        .setTestJob(
            "name: connection-test\nnamespace: "
                + JsonArray.quoted(namespace)
                + "\ntimeout: 3m\n"
                + task
                + "\n");
  }

  private static ConnectionKind message(ConnectionType.Declaration type) {
    var kind = ConnectionKind.newBuilder().setName(type.kind()).setDescription(type.description());
    type.options()
        .forEach(
            each ->
                kind.addOptionsBuilder()
                    .setName(each.name())
                    .setDescription(each.description())
                    .setSecret(each.secret()));
    return kind.build();
  }

  private static ServiceException invalid(String why) {
    return new ServiceException(ErrorCode.CONNECTION_INVALID, why);
  }
}
