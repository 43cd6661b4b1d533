package dev.signalbox.server.service.job;

import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.files.BlobPort;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.alert.Receivers;
import dev.signalbox.server.service.common.Suspensions;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.server.service.secret.NamespaceSecrets;
import dev.signalbox.server.service.torun.RunChains;
import java.util.ArrayList;
import java.util.List;

/** This server's limits for submissions, and the resources that they can refer to. */
public record SubmissionRules(
    ServiceLimits limits,
    DataSources dataSources,
    NamespaceSecrets secrets,
    Receivers alerts,
    Suspensions suspensions,
    BlobPort blobs,
    Pinning pinning) {
  /** Expands each {@code TO RUN} task into SQL and container tasks, or throws SB-SPEC-400. */
  public JobSpec withChains(JobSpec job, SharedValues values) {
    List<SpecCheck.Problem> problems = new ArrayList<>();
    JobSpec expanded = new RunChains(dataSources, pinning.engines(), values).expand(job, problems);
    if (!problems.isEmpty()) {
      throw ApiErrors.badSpec(problems);
    }
    return expanded;
  }

  /** Decrypts what a separate worker needs to start a task. */
  public TaskSecrets open(TaskSecrets sealed) {
    return dataSources.open(secrets.open(sealed));
  }
}
