package dev.signalbox.server.transport.http;

import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Bundles ES modules into one script, because separate files take a third longer to load. Each
 * module becomes a function that returns its exports.
 *
 * <p>It relies on the formatting of the UI's sources, and rejects import cycles and unknown forms
 * of import and export. It drops indentation and comments that start a line, even within a template
 * literal.
 */
final class ModuleLinker {
  private static final Pattern IMPORT =
      Pattern.compile("^import (\\{[^}]*}|\\w+) from '([^']+)';\n", Pattern.MULTILINE);
  private static final Pattern EXPORT =
      Pattern.compile(
          "^export ((?:async function|function|class|const) (\\w+))", Pattern.MULTILINE);
  private static final Pattern DYNAMIC_IMPORT = Pattern.compile("await import\\('(\\.[^']+)'\\)");
  private static final Pattern UNSUPPORTED =
      Pattern.compile("^(import|export)\\b.*", Pattern.MULTILINE);
  private static final Pattern COMMENT_OR_INDENT =
      Pattern.compile("^ *+(?://.*+|/\\*\\*(?s:.*?)\\*/)?\n?", Pattern.MULTILINE);

  private final Function<String, String> sources;
  private final StringBuilder libraries = new StringBuilder();
  private final StringBuilder modules = new StringBuilder();
  private final Set<String> linked = new HashSet<>();
  private final Set<String> open = new LinkedHashSet<>();

  private final Set<String> onDemand = new TreeSet<>();

  /** When linking a lazily loaded script: the modules that the entry script already contains. */
  private final Set<String> provided;

  /** The JavaScript variables of the entry script's modules that this script uses. */
  private final Set<String> shared = new TreeSet<>();

  private ModuleLinker(Function<String, String> sources, Set<String> provided) {
    this.sources = sources;
    this.provided = provided;
  }

  /**
   * Bundles a module with all that it imports by a relative path. Other imports remain.
   *
   * <p>A module loaded with {@code await import('./path.js')} becomes a separate script, whose
   * default export has the module's exports. It shares modules only with the entry script.
   *
   * @param entry the only module that may use await at its top level
   * @param sources returns the text of a module, by its path
   * @return the scripts by their file names
   */
  static Map<String, String> link(String entry, Function<String, String> sources) {
    ModuleLinker main = new ModuleLinker(sources, Set.of());
    String code = main.script(main.body(entry));
    Map<String, String> scripts = new TreeMap<>();
    Set<String> exports = new TreeSet<>();
    Deque<String> pending = new ArrayDeque<>(main.onDemand);
    while (!pending.isEmpty()) {
      String path = pending.pop();
      ModuleLinker part = new ModuleLinker(sources, main.linked);
      String script = part.script("export default (() => {\n" + part.body(path) + "})();\n");
      part.onDemand.stream().filter(main.onDemand::add).forEach(pending::add);
      scripts.put(
          fileName(path),
          "import { %s } from './%s';\n%s"
              .formatted(String.join(", ", part.shared), entry, script));
      exports.addAll(part.shared);
    }
    scripts.put(
        entry,
        exports.isEmpty() ? code : code + "export { " + String.join(", ", exports) + " };\n");
    return scripts;
  }

  private String script(String body) {
    return libraries.toString() + modules + body;
  }

  private static String fileName(String path) {
    return path.replace('/', '-');
  }

  private String dynamicImport(String importer, String specifier) {
    String path = URI.create(importer).resolve(specifier).getPath();
    onDemand.add(path);
    // A browser remembers a failed import until the page is reloaded, so a retry needs another URL.
    return "(await import('./%1$s').catch(() => import('./%1$s?' + Date.now()))).default"
        .formatted(fileName(path));
  }

  private String body(String path) {
    if (!open.add(path)) {
      throw new IllegalStateException("the imports form a cycle: " + open + " and " + path);
    }
    String source = COMMENT_OR_INDENT.matcher(sources.apply(path)).replaceAll("");
    List<String> exports = EXPORT.matcher(source).results().map(each -> each.group(2)).toList();
    String code =
        IMPORT
            .matcher(EXPORT.matcher(source).replaceAll("$1"))
            .replaceAll(each -> Matcher.quoteReplacement(binding(path, each)));
    code = DYNAMIC_IMPORT.matcher(code).replaceAll(each -> dynamicImport(path, each.group(1)));
    Matcher unsupported = UNSUPPORTED.matcher(code);
    if (unsupported.find()) {
      throw new IllegalStateException(path + " cannot be linked: " + unsupported.group());
    }
    open.remove(path);
    return exports.isEmpty() ? code : code + "return { " + String.join(", ", exports) + " };\n";
  }

  /** Links what is imported, and returns the statement that replaces the import. */
  private String binding(String importer, MatchResult imported) {
    String names = imported.group(1);
    String specifier = imported.group(2);
    boolean own = specifier.startsWith(".");
    String path = own ? URI.create(importer).resolve(specifier).getPath() : specifier;
    String variable = "$" + path.replace('/', '$').replaceAll("[^\\w$]", "_");
    if (provided.contains(path)) {
      shared.add(variable);
    } else if (!linked.contains(path)) {
      if (own) {
        String code = body(path);
        modules.append("const %s = (() => {\n%s})();\n".formatted(variable, code));
      } else {
        libraries.append("import * as %s from '%s';\n".formatted(variable, path));
      }
      linked.add(path);
    }
    String pattern =
        names.startsWith("{") ? names.replace(" as ", ": ") : "{ default: " + names + " }";
    return "const " + pattern + " = " + variable + ";\n";
  }
}
