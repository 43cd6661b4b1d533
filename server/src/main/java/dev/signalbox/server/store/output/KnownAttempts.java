package dev.signalbox.server.store.output;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.archive.ObjectKeys;
import dev.signalbox.server.store.output.OutputCopies.Output;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/** Looks up attempts in the state and the history to decide where their output can be. */
public final class KnownAttempts {
  private final RecentRuns runs;
  private final OtherServers others;
  private final ArchivedObjects archive;

  public KnownAttempts(
      Function<RunId, Optional<Run>> runs, OtherServers others, ArchivedObjects archive) {
    this.runs = new RecentRuns(runs);
    this.others = others;
    this.archive = archive;
  }

  RecentRuns runs() {
    return runs;
  }

  OtherServers others() {
    return others;
  }

  ArchivedObjects archive() {
    return archive;
  }

  Optional<Attempt> find(Output output) {
    return runs.find(output.run()).flatMap(output::in);
  }

  boolean mayHaveMoved(Attempt attempt) {
    return archive.isUsed() && ArchivedOutput.mayMove(attempt);
  }

  private Optional<String> stem(Output output) {
    return archive.isUsed()
        ? find(output)
            .filter(ArchivedOutput::mayMove)
            .map(attempt -> ObjectKeys.stem(output.run(), output.task(), attempt))
        : Optional.empty();
  }

  Optional<ArchivedOutput> recentlyArchived(Output output) {
    return stem(output).flatMap(archive::recent).map(item -> new ArchivedOutput(archive, item));
  }

  Optional<ArchivedOutput> archived(Output output) throws IOException {
    Optional<String> stem = stem(output);
    return stem.isEmpty()
        ? Optional.empty()
        : archive.find(stem.get()).map(item -> new ArchivedOutput(archive, item));
  }

  /** The notice for a lost attempt whose server has left the cluster. */
  Optional<String> lostWithServer(Output output) {
    return find(output)
        .filter(
            attempt ->
                attempt.state() == AttemptState.LOST
                    && attempt.startedMs() > 0
                    && !Adoption.isHandedOver(attempt))
        .map(attempt -> attempt.worker().value())
        // Consider only attempts that ran on a server (id prefix "n") that has left the cluster. A
        // separate worker (prefix "w") streams its output to a server, so its departure loses none.
        .filter(
            id ->
                id.startsWith("n")
                    && !id.equals(others.self())
                    && others.group().members().find(id).isEmpty())
        .map(
            id ->
                ErrorCode.OUTPUT_LOST.message(
                    "any further output of attempt %d is lost, because its server %s has left the cluster"
                        .formatted(output.attempt(), id)));
  }

  static ServiceException away(RunId run, String holder) {
    return new ServiceException(
        ErrorCode.OUTPUT_UNAVAILABLE,
        "the output of %s is on a server that is not responding (worker %s); fetch again when it is back"
            .formatted(run, holder));
  }

  static ServiceException bucketUnavailable(RunId run, BucketException cause) {
    return new ServiceException(
        ErrorCode.OUTPUT_UNAVAILABLE,
        "the output of %s cannot be read from object storage; try again later. Cause: %s"
            .formatted(run, cause.getMessage()));
  }
}
