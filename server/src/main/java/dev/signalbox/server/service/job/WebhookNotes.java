package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Webhook;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tells users the URLs of their webhooks, and which secrets those lack. */
record WebhookNotes(SubmissionRules rules, SharedValues values) {
  private static final int WARNINGS_MAX = 10;

  /** Empty if the job has no webhook. */
  String url(String job, Schedule schedule) {
    return schedule.on().webhook() == null
        ? ""
        : rules.alerts().uiUrl().replaceFirst("/ui/$", "") + "/v1/webhooks/" + job;
  }

  /** The plan's response, plus the changed jobs' webhook URLs and missing-secret warnings. */
  ApplyJobsResponse answer(JobPlan plan) {
    Map<String, String> urls = new TreeMap<>();
    Set<String> missing = new TreeSet<>();
    for (JobChange change : plan.changes()) {
      JobDefinition job = change.definition();
      Schedule schedule = job == null ? Schedule.NONE : job.schedule();
      Webhook webhook = schedule.on().webhook();
      if (webhook != null) {
        urls.put(change.job(), url(change.job(), schedule));
        missing.add(FullName.in(FullName.namespace(change.job()), webhook.secret()));
      }
    }
    missing.removeIf(
        name ->
            values
                .get(SharedValue.Kind.SECRET, name)
                .filter(secret -> secret.location().isEmpty())
                .isPresent());
    ApplyJobsResponse.Builder answer = plan.answer().toBuilder();
    answer
        .getChangesBuilderList()
        .forEach(change -> change.setWebhookUrl(urls.getOrDefault(change.getJob(), "")));
    missing.stream()
        .limit(WARNINGS_MAX)
        .forEach(
            name ->
                answer.addWarnings(
                    "%s, so a webhook rejects all deliveries; set it with: signalbox secret set %s"
                        .formatted(
                            values.get(SharedValue.Kind.SECRET, name).isPresent()
                                ? "only tasks can read the secret " + name + " from its store"
                                : "there is no secret " + name + " yet",
                            name)));
    return answer.build();
  }
}
