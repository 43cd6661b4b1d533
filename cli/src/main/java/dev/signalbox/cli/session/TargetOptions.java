package dev.signalbox.cli.session;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of every command that talks to a server. */
public final class TargetOptions extends HelpOption {
  @Option(
      names = "--server",
      order = 2,
      paramLabel = "HOST:PORT",
      description =
          "The server address, such as 127.0.0.1:7070. With a comma-separated list, any"
              + " server that responds is used. Default: $SIGNALBOX_SERVER, or else the current context.")
  public @Nullable String server;

  @Option(
      names = "--context",
      order = 2,
      paramLabel = "NAME",
      description =
          "A saved login, or \"local\". Default: $SIGNALBOX_CONTEXT, or else the last login.")
  public @Nullable String context;

  @Option(
      names = "--data-dir",
      order = 2,
      paramLabel = "DIR",
      description =
          "The data directory of the local server, used without --server. Default:"
              + " $SIGNALBOX_DATA_DIR, or else ~/.signalbox.")
  public @Nullable Path dataDir;

  @Option(
      names = "--json",
      order = 2,
      description = "Print JSON, as one document or one line per item.")
  public boolean json;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /** Whether this is an auth or audit command, which is pointless on a new cluster. */
  boolean needsExistingCluster() {
    String name = command == null ? "" : command.qualifiedName() + " ";
    return (name.contains(" auth ") && !name.endsWith(" auth init ")) || name.contains(" audit ");
  }

  public Printer printer(ProcessContext context) {
    return new Printer(context.terminal(), json);
  }

  /** Makes one call in a session of its own. */
  public <Q, A> A call(ProcessContext context, MethodDescriptor<Q, A> method, Q request) {
    try (Session session = Session.open(context, this)) {
      return session.call(method, request);
    }
  }

  /** Like {@link #call} for a list method. Returns one response with the items of all pages. */
  public <Q extends Message, A extends Message> A list(
      ProcessContext context, MethodDescriptor<Q, A> method, Q request) {
    try (Session session = Session.open(context, this)) {
      return Session.joinPages(request, each -> session.call(method, each));
    }
  }
}
