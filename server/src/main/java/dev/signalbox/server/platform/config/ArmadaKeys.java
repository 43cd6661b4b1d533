package dev.signalbox.server.platform.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The Armada settings: see docs/guides/armada.md.
 *
 * @param ca a file of certificates to trust instead of the JDK's
 * @param password a reference: {@code env:NAME} or {@code file:/PATH}
 * @param tokenService issues tokens for the user and the password
 * @param tokenCommand prints a bearer token; empty for none
 */
public record ArmadaKeys(
    Address target,
    boolean tls,
    Optional<Path> ca,
    Optional<String> user,
    Optional<String> password,
    Optional<URI> tokenService,
    Optional<String> tokenScope,
    List<String> tokenCommand,
    Duration retention,
    int streams,
    int jobs) {
  private static final String NONE = "none";

  public ArmadaKeys {
    tokenCommand = List.copyOf(tokenCommand);
  }

  /** Empty if no target is set. All keys are still parsed, so that invalid ones are reported. */
  static Optional<ArmadaKeys> from(Settings settings) {
    Function<String, Duration> duration =
        ServerConfig.duration(Duration.ofSeconds(1), Duration.ofDays(365));
    Optional<Address> target = settings.one("armada.target", NONE, orNone(Address::parse));
    boolean tls = settings.one("armada.tls", "false", ServerConfig::yesOrNo);
    Optional<Path> ca = settings.one("armada.ca", NONE, orNone(ServerConfig::path));
    Optional<String> user = settings.one("armada.user", NONE, orNone(Function.identity()));
    Optional<String> password =
        settings.oneRedacted("armada.password", NONE, orNone(DataSourceConfig::passwordReference));
    Optional<URI> service = settings.one("armada.token-url", NONE, orNone(ArmadaKeys::url));
    Optional<String> scope = settings.one("armada.token-scope", NONE, orNone(Function.identity()));
    List<String> command = settings.many("armada.token-command", Function.identity());
    Duration retention = settings.one("armada.retention", "1h", duration);
    int streams = settings.one("armada.streams", "2000", ServerConfig.whole(1, 100_000));
    int jobs = settings.one("armada.jobs", "2000000", ServerConfig.whole(1, 100_000_000));
    if (ca.isPresent() && !tls) {
      settings.reject("armada.ca", "requires TLS; also set armada.tls to true");
    }
    if (password.isPresent() && user.isEmpty()) {
      settings.reject("armada.password", "requires a user; also set armada.user");
    }
    if (user.isPresent() && !command.isEmpty()) {
      settings.reject("armada.user", "conflicts with armada.token-command; remove one of them");
    }
    return target.map(
        at ->
            new ArmadaKeys(
                at, tls, ca, user, password, service, scope, command, retention, streams, jobs));
  }

  private static URI url(String text) {
    URI url = URI.create(text);
    if (url.getHost() == null || !List.of("http", "https").contains(url.getScheme())) {
      throw new IllegalArgumentException("must begin with https:// and a host");
    }
    return url;
  }

  private static <T> Function<String, Optional<T>> orNone(Function<String, T> parser) {
    return text -> text.equals(NONE) ? Optional.empty() : Optional.of(parser.apply(text));
  }
}
