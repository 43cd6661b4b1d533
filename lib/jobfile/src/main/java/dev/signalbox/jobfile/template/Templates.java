package dev.signalbox.jobfile.template;

import com.hubspot.jinjava.Jinjava;
import com.hubspot.jinjava.JinjavaConfig;
import com.hubspot.jinjava.el.JinjavaProcessors;
import com.hubspot.jinjava.interpret.Context.Library;
import com.hubspot.jinjava.interpret.RenderResult;
import com.hubspot.jinjava.interpret.TemplateError;
import com.hubspot.jinjava.interpret.TemplateError.ErrorReason;
import com.hubspot.jinjava.loader.ResourceNotFoundException;
import com.hubspot.jinjava.random.RandomNumberGeneratorStrategy;
import dev.signalbox.core.job.Assets;
import dev.signalbox.jobfile.yaml.Problems;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/**
 * Renders templates with Jinjava, deterministically and only from the given inputs. Jinjava limits
 * neither memory nor time, so this runs only inside a {@link TemplateProcess}.
 */
public final class Templates {
  static final class TemplateException extends Exception {
    private static final long serialVersionUID = 1;

    TemplateException(String name, int line, String why) {
      super(name + (line > 0 ? ":" + line : "") + ": " + why);
    }

    @Override
    public String getMessage() {
      return String.valueOf(super.getMessage());
    }
  }

  /** The limit on rendered template nodes, counting every loop iteration. */
  private static final int STEPS_MAX = 20_000;

  private static final int DEPTH_MAX = 10;

  /** These filters are disabled, because their libraries are not bundled. */
  private static final Set<String> DISABLED_FILTERS = Set.of("ipaddr", "ipv4", "ipv6");

  private static final String UNKNOWN = "UnknownTokenException: Unknown token found: ";

  private final Map<String, byte[]> files;
  private final Jinjava jinjava;
  private final StrictResolver resolver = new StrictResolver();
  private int steps;

  /** Templates may include the {@code files}, and see {@code nowMs} as the current time. */
  public Templates(Map<String, byte[]> files, long nowMs) {
    this(files, nowMs, false);
  }

  private Templates(Map<String, byte[]> files, long nowMs, boolean syntaxOnly) {
    this.files = files;
    jinjava =
        new Jinjava(
            JinjavaConfig.newBuilder()
                .withFailOnUnknownTokens(!syntaxOnly)
                .withValidationMode(syntaxOnly)
                .withNestedInterpretationEnabled(false)
                .withKeepTrailingNewline(true)
                .withElResolver(resolver)
                .withDisabled(Map.of(Library.FILTER, DISABLED_FILTERS))
                .withMaxOutputSize(Assets.BYTES_MAX)
                .withMaxStringLength(Assets.BYTES_MAX)
                .withMaxListSize(STEPS_MAX)
                .withMaxMapSize(STEPS_MAX)

                // Jinjava silently truncates range() at this limit. It is above STEPS_MAX, so that
                // an oversized loop fails with an error first.
                .withRangeLimit(STEPS_MAX + 1)
                .withMaxRenderDepth(DEPTH_MAX)
                .withDateTimeProvider(() -> nowMs)
                .withRandomNumberGeneratorStrategy(RandomNumberGeneratorStrategy.CONSTANT_ZERO)
                .withProcessors(
                    JinjavaProcessors.newBuilder()
                        .withNodePreProcessor((node, interpreter) -> step())
                        .build())
                .build());
    jinjava.getGlobalContext().registerFilter(SqlQuoting.STRING);
    jinjava.getGlobalContext().registerFilter(SqlQuoting.IDENTIFIER);
    jinjava.getGlobalContext().setDynamicVariableResolver(resolver::withoutValue);
    jinjava.setResourceLocator(
        (name, charset, interpreter) -> {
          byte[] file = syntaxOnly ? null : files.get(name);
          if (file == null && !syntaxOnly) {
            throw new ResourceNotFoundException("there is no asset " + name);
          }
          return file == null ? "" : new String(file, StandardCharsets.UTF_8);
        });
  }

  private void step() {
    steps++;
    if (steps > STEPS_MAX) {
      throw new IllegalStateException("it takes more than " + STEPS_MAX + " steps");
    }
  }

  /** Creates a syntax checker, which needs no run's values and does not follow includes. */
  static Templates checking(Map<String, byte[]> files) {
    return new Templates(files, 0, true);
  }

  public String render(String name, Map<String, Object> facts) throws TemplateException {
    steps = 0;
    resolver.missing().clear();
    RenderResult result = jinjava.renderForResult(text(name), facts);
    for (TemplateError error : result.getErrors()) {
      boolean syntax =
          error.getReason() == ErrorReason.SYNTAX_ERROR
              || error.getReason() == ErrorReason.DISABLED;
      if (syntax || !jinjava.getGlobalConfig().isValidationMode()) {
        String why =
            steps > STEPS_MAX ? "it takes more than " + STEPS_MAX + " steps" : describe(error);
        throw new TemplateException(name, error.getLineno(), why);
      }
    }
    if (!jinjava.getGlobalConfig().isValidationMode()) {
      rejectMissing(name);
    }
    return result.getOutput();
  }

  private void rejectMissing(String template) throws TemplateException {
    for (Map.Entry<String, Integer> missing : resolver.missing().entrySet()) {
      String name = missing.getKey();
      // Searches all files, because a "default" or "is defined" guard may be in an included one.
      if (files.values().stream()
          .noneMatch(
              file -> StrictResolver.isOptional(name, new String(file, StandardCharsets.UTF_8)))) {
        throw new TemplateException(
            template, missing.getValue(), Problems.quote(name) + " has no value");
      }
    }
  }

  private static String describe(TemplateError error) {
    String message = Problems.printable(String.valueOf(error.getMessage()));
    return message.startsWith(UNKNOWN)
        ? Problems.quote(message.substring(UNKNOWN.length())) + " has no value"
        : message.replace("java.lang.IllegalArgumentException: ", "");
  }

  private String text(String name) throws TemplateException {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(files.getOrDefault(name, new byte[0]));
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      throw new TemplateException(name, 0, "a template must be UTF-8 text");
    }
  }
}
