package dev.signalbox.server.service.common;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.rpc.ApiErrors;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * What a client names a run by: its id, a token, or the name of a job, which means its latest run.
 *
 * @param token the one that was given; for an id or a name, one that has only the id
 * @param byToken whether the run surely existed once
 */
public record RunReference(Token token, boolean byToken) {
  public RunId run() {
    return token.run();
  }

  /** Whether the text can only be a job's name: its runs must be looked for, which takes time. */
  public static boolean isJob(String text) {
    return !TokenCodec.looksLikeToken(text) && RunId.parse(text).isEmpty();
  }

  /**
   * Reads the text; refuses what is nothing of all that.
   *
   * @param latest finds the latest run of a job
   */
  static RunReference parse(
      String text, TokenCodec tokens, Function<String, Optional<RunId>> latest) {
    if (TokenCodec.looksLikeToken(text)) {
      Token token = tokens.decode(text).orElseThrow(ApiErrors::badToken);
      return new RunReference(token, true);
    }
    OptionalLong id = RunId.parse(text);
    if (id.isPresent()) {
      return new RunReference(Token.start(new RunId(id.getAsLong()), 0), false);
    }
    if (!FullName.is(text)) {
      throw ApiErrors.badRequest(
          Quoting.quote(text) + " is not a run id (such as r42), a token or a job name");
    }
    RunId run = latest.apply(text).orElseThrow(() -> ApiErrors.noRunOf(text));
    return new RunReference(Token.start(run, 0), false);
  }
}
