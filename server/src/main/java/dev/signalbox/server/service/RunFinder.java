package dev.signalbox.server.service;

import dev.signalbox.core.auth.Role;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.access.ServiceException;
import dev.signalbox.server.fetch.RunLookup;
import dev.signalbox.server.replica.ReplicatedState;
import dev.signalbox.server.replica.RunQuery;
import java.util.Optional;

/**
 * Finds the run that a caller names by its id, a token or its job. A run that the caller may not
 * view looks like one that does not exist.
 */
record RunFinder(ReplicatedState replica, TokenCodec tokens) {
  /** May read a disk if it is a job's name. */
  RunReference reference(Caller caller, String text) {
    return RunReference.parse(
        text,
        tokens,
        job -> {
          Roles.require(caller, Role.VIEWER, job);
          return replica.list(RunQuery.latestOf(job)).stream().findFirst();
        });
  }

  /** The run, if the caller has the role in its namespace. */
  Run found(Caller caller, Role role, String text) {
    RunReference reference = reference(caller, text);
    Run run = find(caller, reference).orElseThrow(() -> noSuchRun(caller, reference.run()));
    Roles.require(caller, role, run.spec().name());
    return run;
  }

  Optional<Run> find(Caller caller, RunReference reference) {
    return visible(caller, reference.token());
  }

  /** The same after the caller's own command, which this server may not have applied yet. */
  Optional<Run> findAgain(Caller caller, RunReference reference) {
    OwnWrites.await(replica);
    return find(caller, reference);
  }

  /** A hidden run is an error here, so that the audit log can record the denial. */
  private Optional<Run> visible(Caller caller, Token token) {
    Optional<Run> run = RunLookup.find(replica, token);
    if (run.isPresent() && !Roles.sees(caller, run.get())) {
      throw noSuchRun(caller, token.run()).asDenial();
    }
    return run;
  }

  /** From memory; never blocks. */
  Optional<Run> live(Caller caller, RunReference reference) {
    return replica
        .live(reference.run())
        .filter(run -> reference.token().isOf(run) && Roles.sees(caller, run));
  }

  /** Throws unless the caller may view the token's run. May read a disk. */
  void checkToken(Caller caller, String text) {
    if (!Roles.seesAll(caller)) {
      Token token = tokens.decode(text).orElseThrow(Refusals::badToken);
      if (visible(caller, token).isEmpty()) {
        throw noSuchRun(caller, token.run());
      }
    }
  }

  Token start(Run run) {
    return Token.start(run, replica.levels().of(run.id()));
  }

  static ServiceException noSuchRun(Caller caller, RunId run) {
    ServiceException error = Refusals.noSuchRun(run.toString());
    return Roles.seesAll(caller)
        ? error
        : new ServiceException(
            error.kind(),
            error.code(),
            error.text() + ". Runs of namespaces in which you have no role are hidden");
  }
}
