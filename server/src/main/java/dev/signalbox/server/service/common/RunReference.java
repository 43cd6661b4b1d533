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
 * A client's reference to a run: an id, a token, or a job name for that job's latest run.
 *
 * @param token the given token; for an id or a name, a token with only the run's id
 * @param byToken whether a token was given, which proves that the run once existed
 */
public record RunReference(Token token, boolean byToken) {
  public RunId run() {
    return token.run();
  }

  /** Whether the text can only be a job name, which needs a slow search for the latest run. */
  public static boolean isJob(String text) {
    return !TokenCodec.looksLikeToken(text) && RunId.parse(text).isEmpty();
  }

  /** Resolves a job name with {@code latest}. Throws if the text is not a reference. */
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
