package dev.signalbox.cli.session;

import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.TokenCodec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --namespace} option, which applies to unqualified job and queue names. */
public final class NamespaceOption {
  /** Describes a valid name, for error messages. */
  public static final String NAME_FORM =
      "at most " + Bounds.NAME_CHARS_MAX + " letters, digits, \".\", \"-\" and \"_\"";

  @Option(
      names = {"-n", "--namespace"},
      order = 1,
      paramLabel = "NAME",
      description =
          "The namespace for unqualified job and queue names, and for filtering lists."
              + " Default: $SIGNALBOX_NAMESPACE.")
  private @Nullable String namespace;

  /** Returns the namespace from the option or the environment, or an empty string. */
  public String given(ProcessContext context) {
    String given = namespace == null ? context.variable("SIGNALBOX_NAMESPACE", "") : namespace;
    if (!given.isEmpty() && !Bounds.isName(given)) {
      throw CliException.invalid("the namespace", given, NAME_FORM);
    }
    return given;
  }

  private String orDefault(ProcessContext context) {
    String given = given(context);
    return given.isEmpty() ? FullName.DEFAULT : given;
  }

  /** Qualifies a job name with its namespace. */
  public String job(ProcessContext context, String written) {
    return FullName.in(orDefault(context), written);
  }

  public String queue(ProcessContext context, String written) {
    return FullName.ofQueue(orDefault(context), written);
  }

  /** Returns a run id or token unchanged, and qualifies a job name with its namespace. */
  public String run(ProcessContext context, String written) {
    boolean run = TokenCodec.looksLikeToken(written) || RunId.parse(written).isPresent();
    return run ? written : job(context, written);
  }

  /** Restricts the request to this namespace, and to the job and queue if they are given. */
  public void filter(
      ProcessContext context,
      ListRequest.Builder request,
      @Nullable String name,
      @Nullable String queue) {
    if (name == null) {
      request.setNamespace(given(context));
    } else {
      request.setName(job(context, name));
    }
    request.setQueue(queue == null ? "" : queue(context, queue));
  }

  /**
   * Prefixes a job file's default job name with the selected namespace, if any. The file must then
   * not declare a different namespace.
   */
  public String document(ProcessContext context, String name) {
    String given = given(context);
    return given.isEmpty() ? name : given + "/" + name;
  }
}
