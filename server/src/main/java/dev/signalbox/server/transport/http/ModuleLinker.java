package dev.signalbox.server.transport.http;

import java.net.URI;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Joins ES modules into one, because a browser needs a third longer for a page of many files. Each
 * module becomes a function that returns its exports.
 *
 * <p>It relies on the form that the formatter gives to the UI's sources, and rejects imports and
 * exports that it does not understand, and import cycles. It drops indentation and comments that
 * start a line, also within a template literal.
 */
final class ModuleLinker {
  private static final Pattern IMPORT =
      Pattern.compile("^import (\\{[^}]*}|\\w+) from '([^']+)';\n", Pattern.MULTILINE);
  private static final Pattern EXPORT =
      Pattern.compile(
          "^export ((?:async function|function|class|const) (\\w+))", Pattern.MULTILINE);
  private static final Pattern UNSUPPORTED =
      Pattern.compile("^(import|export)\\b.*", Pattern.MULTILINE);
  private static final Pattern COMMENT_OR_INDENT =
      Pattern.compile("^ *+(?://.*+|/\\*\\*(?s:.*?)\\*/)?\n?", Pattern.MULTILINE);

  private final Function<String, String> sources;
  private final StringBuilder libraries = new StringBuilder();
  private final StringBuilder modules = new StringBuilder();
  private final Set<String> linked = new HashSet<>();
  private final Set<String> open = new LinkedHashSet<>();

  private ModuleLinker(Function<String, String> sources) {
    this.sources = sources;
  }

  /**
   * Links a module with all that it imports by a relative path. Other imports remain.
   *
   * @param entry the only module that may use await at its top level
   * @param sources returns the text of a module, by its path
   */
  static String link(String entry, Function<String, String> sources) {
    ModuleLinker linker = new ModuleLinker(sources);
    String main = linker.body(entry);
    return linker.libraries.toString() + linker.modules + main;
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
    if (!linked.contains(path)) {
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
