package dev.signalbox.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteSizesTest {
  @ParameterizedTest
  @CsvSource({"4096,4096", "1KiB,1024", "512MiB,536870912", "100MB,100000000", "2 GiB,2147483648"})
  void sizesAreRead(String text, long bytes) {
    assertThat(ByteSizes.parse(text)).hasValue(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "MiB", "1.5", "1.5B", "500m", "-1", "1XB", "999999999999999TiB"})
  void rejectsInvalidSizes(String text) {
    assertThat(ByteSizes.parse(text)).isEmpty();
  }
}
