package dev.signalbox.e2e.chaos;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.DatasetInfo;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.DatasetServiceGrpc.DatasetServiceBlockingStub;
import dev.signalbox.api.v1.DatasetUpdateInfo;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ReleaseWaitsRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunDatasets;
import dev.signalbox.api.v1.RunDatasetsRequest;
import dev.signalbox.api.v1.TriggerRequest;
import dev.signalbox.api.v1.TriggerStatus;
import dev.signalbox.api.v1.UpdateDatasetRequest;
import dev.signalbox.api.v1.UpdateDatasetResponse;
import dev.signalbox.e2e.support.Client;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that each dataset update reaches each consumer once (invariant I14). Tasks update the
 * dataset "made", a client updates "sent", and two consumers record their updates in {@link
 * ChaosWitness}. An update is identified by its run, such as r7, or its request, such as u7.
 */
final class ChaosDatasets {
  static final String PRODUCED = "dataset updates by tasks";
  static final String SENT = "dataset updates acknowledged";
  static final String WITNESSED = "consumer attempts that recorded their updates";
  private static final String ANY = ChaosJob.CONSUMER.jobName(1);
  private static final String ALL = ChaosJob.CONSUMER.jobName(2);
  private static final Pattern SOURCE = Pattern.compile("\"(?:run|id)\": ?\"(\\w+)\"");
  private static final int PAUSE_MS = 2_000;

  private final ChaosClient client;
  private final ChaosWitness witness;
  private final ChaosReport report;

  /** False when testing another build, which may be a release that predates datasets. */
  private final boolean enabled;

  private final List<String> sent = new CopyOnWriteArrayList<>();

  ChaosDatasets(ChaosClient client, ChaosWitness witness, ChaosReport report, boolean enabled) {
    this.enabled = enabled;
    this.client = client;
    this.witness = witness;
    this.report = report;
  }

  /**
   * Replaces PRODUCES in a {@link ChaosJob}'s YAML with a declaration that it updates the dataset
   * "made", or with a no-op if datasets are disabled.
   */
  String withProducers(String document) {
    return document.replace("PRODUCES", enabled ? "produces: [made]" : "env: {}");
  }

  void registerConsumers() throws InterruptedException {
    if (!enabled) {
      return;
    }
    var apply = ApplyJobsRequest.newBuilder();
    for (String job : List.of(ANY, ALL)) {
      String on = "\non: {%s: [made, sent]}".formatted(job.equals(ANY) ? "any" : "all");
      apply.addDocuments(
          Client.document(ChaosJob.CONSUMER.document(job, witness) + on).getDocument());
    }
    client.call(api -> JobServiceGrpc.newBlockingStub(api.getChannel()).apply(apply.build()));
  }

  /** Sends each update until it is acknowledged, and then an earlier one again. */
  void updateUntil(BooleanSupplier stopping) {
    try {
      while (enabled && !stopping.getAsBoolean()) {
        String id = "u" + sent.size();
        var _ = update(id);
        sent.add(id);
        report.add(SENT);
        String earlier = sent.get(Chaos.CLIENT_RANDOM.nextInt(sent.size()));
        if (!update(earlier).getExisting()) {
          report.violation("I14", "request %s was recorded again", earlier);
        }
        Thread.sleep(PAUSE_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      report.violation("error", "a dataset update got %s", e);
    }
  }

  private UpdateDatasetResponse update(String id) throws InterruptedException {
    return call(
        api ->
            api.update(
                UpdateDatasetRequest.newBuilder()
                    .setDataset("sent")
                    .setRequestId(id)
                    .putFields("id", id)
                    .build()));
  }

  /** Whether no consumer can start another run without a further update. */
  boolean isDrained() throws InterruptedException {
    if (!enabled) {
      return true;
    }
    // A consumer job does not start while its producer's latest run has failed. Override that wait,
    // so that its pending dataset updates are delivered.
    var _ = call(api -> api.releaseWaits(ReleaseWaitsRequest.newBuilder().setJob(ANY).build()));
    return trigger(ANY).getPending() == 0
        && trigger(ALL).getReasonsList().stream()
            .anyMatch(reason -> reason.startsWith("waits for"));
  }

  void check(List<Run> runs) throws InterruptedException, IOException {
    if (!enabled) {
      return;
    }
    List<String> produced = produced(runs);
    report.add(PRODUCED, produced.size());
    checkCounts(runs);
    for (String job : List.of(ANY, ALL)) {
      List<String> received = new ArrayList<>();
      long unlisted = trigger(job).getPending();
      for (Run run : runs.stream().filter(each -> each.getName().equals(job)).toList()) {
        RunDatasets updates =
            call(
                api ->
                    api.getRunDatasets(
                        RunDatasetsRequest.newBuilder().setRun(run.getId()).build()));
        received.addAll(witnessed(run, updates));
        unlisted += updates.getOmitted();
      }
      differences(Stream.concat(produced.stream(), sent.stream()).toList(), received, unlisted)
          .forEach(text -> report.violation("I14", "%s %s", job, text));
    }
  }

  /**
   * Compares the dataset updates made with those that a consumer's runs received.
   *
   * @param unlisted how many are still pending, or were cut from a run's list of updates
   */
  static List<String> differences(List<String> made, List<String> received, long unlisted) {
    Set<String> missing = new TreeSet<>(made);
    List<String> found = new ArrayList<>();
    for (String update : received) {
      if (!missing.remove(update)) {
        found.add("got " + update + (made.contains(update) ? " twice" : ", which nobody made"));
      }
    }
    if (missing.size() != unlisted) {
      found.add("did not get " + missing + ", and accounts for " + unlisted);
    }
    return found;
  }

  private List<String> witnessed(Run run, RunDatasets updates) throws IOException {
    List<String> listed =
        updates.getStartedByList().stream()
            .map(each -> each.getFieldsOrDefault("id", each.getRun()))
            .toList();
    long datasets =
        updates.getStartedByList().stream().map(DatasetUpdateInfo::getDataset).distinct().count();
    if (datasets < (run.getName().equals(ALL) ? 2 : 1)) {
      report.violation("I14", "%s of %s started with only %s", run.getId(), run.getName(), listed);
    }
    for (Attempt attempt : run.getTasks(0).getAttemptsList()) {
      Optional<String> json = witness.updates(run.getId(), attempt.getNumber());
      if (json.isPresent() || attempt.getState().equals("SUCCEEDED")) {
        report.add(WITNESSED);
        List<String> seen =
            SOURCE.matcher(json.orElse("")).results().map(each -> each.group(1)).toList();
        if (!seen.equals(listed)) {
          report.violation("I14", "%s got %s, but the servers list %s", run.getId(), seen, listed);
        }
      }
    }
    return listed;
  }

  void checkCounts(List<Run> runs) throws InterruptedException {
    if (enabled) {
      checkCount("made", produced(runs).size());
      checkCount("sent", sent.size());
    }
  }

  private void checkCount(String dataset, int expected) throws InterruptedException {
    DatasetInfo info =
        call(api -> api.get(GetDatasetRequest.newBuilder().setDataset(dataset).build()));
    long count = info.getUpdatesCount() == 0 ? 0 : info.getUpdates(0).getNumber();
    if (count != expected) {
      report.violation("I14", "dataset %s has %d updates, not %d", dataset, count, expected);
    }
  }

  /** The runs whose producer task succeeded. {@link ChaosChecks} has verified these successes. */
  private static List<String> produced(List<Run> runs) {
    return runs.stream()
        .filter(
            run ->
                run.getTasksList().stream()
                    .anyMatch(
                        task ->
                            task.getState().equals("SUCCEEDED")
                                && ChaosJob.of(run.getName()).produces(task.getName())))
        .map(Run::getId)
        .toList();
  }

  private TriggerStatus trigger(String job) throws InterruptedException {
    return call(api -> api.getTrigger(TriggerRequest.newBuilder().setJob(job).build()));
  }

  private <T> T call(Function<DatasetServiceBlockingStub, T> call) throws InterruptedException {
    return client.call(
        api ->
            call.apply(
                DatasetServiceGrpc.newBlockingStub(api.getChannel())
                    .withDeadline(api.getCallOptions().getDeadline())));
  }
}
