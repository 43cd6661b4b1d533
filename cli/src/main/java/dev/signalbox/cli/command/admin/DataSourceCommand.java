package dev.signalbox.cli.command.admin;

import dev.signalbox.api.v1.DataSource;
import dev.signalbox.api.v1.DataSourceServiceGrpc;
import dev.signalbox.api.v1.DeleteDataSourceRequest;
import dev.signalbox.api.v1.ListDataSourcesRequest;
import dev.signalbox.api.v1.SetDataSourceRequest;
import dev.signalbox.cli.session.CommandGroup;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.JobFiles;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Table;
import dev.signalbox.rows.sql.DialectOption;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "datasource",
    customSynopsis = {
      "signalbox datasource set NAME URL [OPTIONS]",
      "       signalbox datasource list|delete [NAME] [OPTIONS]"
    },
    description = "Manage the named databases of a namespace.",
    footer = {
      "Set a data source, then use it in a job file as \"datasource: warehouse\":",
      "  signalbox datasource set warehouse duckdb:/data/dev.duckdb -n dev"
    })
public final class DataSourceCommand extends CommandGroup {
  private static final String NAME = "The name that jobs use.";

  public DataSourceCommand(ProcessContext context) {
    super(context);
  }

  /** The options for connecting to the database. */
  static final class Login {
    @Option(names = "--user", paramLabel = "NAME", description = "Overrides the user in the URL.")
    String user = "";

    @Option(
        names = "--password-secret",
        paramLabel = "SECRET",
        description = "The secret with the password, in the same namespace.")
    String secret = "";

    @Option(
        names = "--dialect",
        paramLabel = "NAME",
        description =
            "How to split programs for a drop-in driver, such as spark or bigquery. Default: detected.")
    String dialect = "";
  }

  @Command(
      description = {
        "Create or replace a data source.",
        "",
        "Attempts that start afterwards use it."
      },
      footer = {
        "Example:",
        "  signalbox datasource set shop postgresql://etl@db/shop --password-secret db -n prod"
      })
  void set(
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Parameters(paramLabel = "URL", description = "The database, without a password.") String url,
      @Mixin Login login,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request =
        SetDataSourceRequest.newBuilder()
            .setName(namespace.job(context, name))
            .setUrl(DialectOption.set(url, login.dialect))
            .setUser(login.user)
            .setPasswordSecret(login.secret)
            .setAuthor(JobFiles.author(context));
    DataSource set =
        target.call(context, DataSourceServiceGrpc.getSetDataSourceMethod(), request.build());
    target.printer(context).line(set, request.getName() + " is set");
    warn(set);
  }

  @Command(description = "List the data sources that a namespace may use.")
  void list(@Mixin NamespaceOption namespace, @Mixin TargetOptions target) {
    var request = ListDataSourcesRequest.newBuilder().setNamespace(namespace.given(context));
    List<DataSource> all =
        target
            .list(
                context,
                DataSourceServiceGrpc.getListDataSourcesMethod(),
                request.setPageSize(1_000).build())
            .getDataSourcesList();
    target.printer(context).list(all, "no data sources", () -> text(all));
    all.forEach(this::warn);
  }

  @Command(
      description = {
        "Delete a data source.",
        "",
        "Tasks that name it fail from then on. The database is not changed."
      })
  void delete(
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request = DeleteDataSourceRequest.newBuilder().setName(namespace.job(context, name));
    DataSource deleted =
        target.call(context, DataSourceServiceGrpc.getDeleteDataSourceMethod(), request.build());
    String warning = deleted.getProblem().isEmpty() ? "" : "; " + deleted.getProblem();
    target.printer(context).line(deleted, request.getName() + " is deleted" + warning);
  }

  private void warn(DataSource source) {
    if (!source.getProblem().isEmpty()) {
      context.terminal().flush();
      context
          .terminal()
          .printErr(
              "signalbox: warning: tasks cannot use %s: %s\n"
                  .formatted(source.getName(), Cells.printable(source.getProblem())));
    }
  }

  private String text(List<DataSource> sources) {
    Table table = new Table("NAME", "KIND", "URL", "USER", "SECRET", "BY");
    for (DataSource each : sources) {
      table.row(
          each.getName(),
          each.getKind(),
          each.getNamespace().isEmpty() ? "(of the server)" : Cells.printable(each.getUrl()),
          Cells.printable(each.getUser()),
          each.getPasswordSecret(),
          Cells.printable(each.getAuthor()));
    }
    return table.text(context.terminal());
  }
}
