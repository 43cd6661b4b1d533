package dev.signalbox.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * {@link ErrorCode} has exactly the codes that are used, and the reference page is generated from
 * it.
 */
final class ErrorCodesTest {
  private static final Pattern ID = Pattern.compile("SB-[A-Z]+-[0-9]{3}");
  private static final Pattern CONSTANT = Pattern.compile("\\bErrorCode\\s*\\.([A-Z_]+)\\b");

  @Test
  void everyCodeIsDeclaredOnceAndUsed() {
    Set<String> used = new TreeSet<>();
    Repository.here()
        .files()
        .forEach(
            (file, text) -> {
              if (isProduct(file)) {
                ID.matcher(text).results().forEach(id -> used.add(id.group()));
                CONSTANT
                    .matcher(text)
                    .results()
                    .forEach(name -> used.add(ErrorCode.valueOf(name.group(1)).id()));
              }
            });
    assertThat(Stream.of(ErrorCode.values()).map(ErrorCode::id)).containsExactlyElementsOf(used);
  }

  private static boolean isProduct(String file) {
    return (file.contains("/src/main/") && !file.endsWith("/ErrorCode.java"))
        || file.matches("python/.*/src/.*\\.py")
        || file.startsWith("web/src/")
        || file.startsWith("build/");
  }

  @Test
  void aMessageHasItsCodeAndItsText() {
    for (ErrorCode code : ErrorCode.values()) {
      String message = code.message("a: b");
      assertThat(ErrorCode.parse(message)).contains(code);
      assertThat(code.textOf(message)).isEqualTo("a: b");
    }
    assertThat(ErrorCode.parse("SB-LATER-400: x")).isEmpty();
    assertThat(ErrorCode.isCoded("SB-LATER-400: x")).isTrue();
  }

  @Test
  void theReferenceIsCurrent() throws IOException {
    Path page = Repository.root().resolve("docs/reference/errors.md");
    String text = Files.readString(page);
    String current =
        Stream.of(ErrorCode.values())
            .map(ErrorCodesTest::row)
            .collect(Collectors.joining("", text.substring(0, text.indexOf("| SB-")), ""));
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      Files.writeString(page, current);
    }
    assertThat(Files.readString(page))
        .as("rewrite the page with -Dsignalbox.golden=write")
        .isEqualTo(current);
  }

  private static String row(ErrorCode code) {
    String http = code.status() == ErrorCode.Status.NONE ? "" : code.status().http() + " ";
    String retry = code.retry().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return "| %s | %s| %s | %s | %s |\n".formatted(code, http, retry, code.cause(), code.remedy());
  }
}
