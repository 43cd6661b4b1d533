package dev.signalbox.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ModuleLinkerTest {
  private static String link(Map<String, String> sources) {
    return Objects.requireNonNull(ModuleLinker.link("main.js", sources::get).get("main.js"));
  }

  @Test
  void eachModuleIsLinkedOnceAndBeforeItsImporters() {
    String main =
        """
        import { twice as double } from './lib/twice.js';
        import { one } from './one.js';
        // A comment.
        await double(one);
        """;
    String twice =
        """
        import htm from 'htm';
        import {
          one,
        } from '../one.js';

        /**
         * export const hidden = 0;
         */
        export function twice(value) {
          return `$${value} // text` + one;
        }
        """;

    assertThat(
            link(
                Map.of(
                    "main.js", main, "lib/twice.js", twice, "one.js", "export const one = 1;\n")))
        .isEqualTo(
            """
            import * as $htm from 'htm';
            const $one_js = (() => {
            const one = 1;
            return { one };
            })();
            const $lib$twice_js = (() => {
            const { default: htm } = $htm;
            const {
            one,
            } = $one_js;
            function twice(value) {
            return `$${value} // text` + one;
            }
            return { twice };
            })();
            const { twice: double } = $lib$twice_js;
            const { one } = $one_js;
            await double(one);
            """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "export let a = 1;",
        "export default 1;",
        "export { a };",
        "import './a.js';",
        "import * as a from './a.js';"
      })
  void otherFormsOfImportAndExportAreRejected(String line) {
    assertThatThrownBy(() -> link(Map.of("main.js", line + "\n")))
        .hasMessage("main.js cannot be linked: " + line);
  }

  @Test
  void aModuleThatIsLoadedOnDemandCanLoadOthers() {
    var sources =
        Map.of(
            "main.js",
            "await import('./a.js');\n",
            "a.js",
            "export const load = async () => await import('./b.js');\n",
            "b.js",
            "export const load = async () => await import('./a.js');\n");

    assertThat(ModuleLinker.link("main.js", sources::get)).containsOnlyKeys(sources.keySet());
  }

  @Test
  void anImportCycleIsRejected() {
    var sources =
        Map.of(
            "main.js", "import { a } from './a.js';\n", "a.js", "import { b } from './main.js';\n");

    assertThatThrownBy(() -> link(sources)).hasMessageContaining("cycle: [main.js, a.js]");
  }

  @Test
  void aModuleThatIsLoadedOnDemandSharesTheModulesOfTheEntry() {
    var sources =
        Map.of(
            "main.js",
            "import { one } from './one.js';\nconst late = await import('./a/late.js');\n",
            "one.js",
            "export const one = 1;\n",
            "a/late.js",
            "import { one } from '../one.js';\nexport const two = one + 1;\n");

    Map<String, String> scripts = ModuleLinker.link("main.js", sources::get);

    assertThat(scripts.get("main.js"))
        .doesNotContain("two")
        .endsWith(
            "const late = (await import('./a-late.js')"
                + ".catch(() => import('./a-late.js?' + Date.now()))).default;\nexport { $one_js };\n");
    assertThat(scripts.get("a-late.js"))
        .isEqualTo(
            """
            import { $one_js } from './main.js';
            export default (() => {
            const { one } = $one_js;
            const two = one + 1;
            return { two };
            })();
            """);
  }
}
