package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListedAssetsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          assets: run.sh                                | true
          assets: [run.sh, lib/]                        | true
          {"assets": ["run.sh"]}                        | true
          {x-shared: &s {assets: run.sh}, <<: *s}       | true
          assets: {run.sh: echo}                        | false
          schedule: {every: 1d, calendar: holidays.ics} | false
          """)
  void onlyPathsCountAsListed(String document, boolean listed) {
    assertThat(ListedAssets.areIn(document)).isEqualTo(listed);
  }
}
