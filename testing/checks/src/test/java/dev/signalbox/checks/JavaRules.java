package dev.signalbox.checks;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Rules about one Java file, on its syntax tree. Sizes are counted as an editor counts: in lines.
 */
final class JavaRules {
  static final int METHOD_LINES_MAX = 50;
  static final int PARAMETERS_MAX = 5;
  private static final Pattern FORBIDDEN_NAME =
      Pattern.compile(".*(Impl|Managers?|Utils?|Helpers?)$");

  /** Retired terms, which identifiers must not use. CONTRIBUTING.md has their replacements. */
  private static final Pattern RETIRED_WORD =
      Pattern.compile("(^|_)((?<!connection_)refus(?!es_to_)|kept_job|keeper|sub_job|patience)");

  /** Names exempt from RETIRED_WORD: a job file value, a TCP error and a released main class. */
  private static final Set<String> FIXED_NAMES = Set.of("REFUSE", "REFUSED", "Keeper");

  private JavaRules() {}

  /** Whether the text has a comment that exempts it from a size rule, and gives a reason. */
  static boolean isExempt(String text, String rule) {
    return Pattern.compile("(?m)^ *(//|#) Exempt from " + rule + ": \\S+ \\S").matcher(text).find();
  }

  /** Checks all files in one go: a compiler for each would take most of the time. */
  static List<Finding> check(Map<String, String> sources) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<Source> units = sources.entrySet().stream().map(Source::new).toList();
    if (units.isEmpty()) {
      return List.of();
    }
    JavacTask task =
        (JavacTask) compiler.getTask(null, null, null, List.of("-proc:none"), null, units);
    List<Finding> findings = new ArrayList<>();
    try {
      for (CompilationUnitTree tree : task.parse()) {
        // The compiler wraps the source objects, so look them up by name.
        String file = tree.getSourceFile().getName().substring(1);
        String text = sources.getOrDefault(file, "");
        new Scan(file, text, Trees.instance(task), findings).scan(new TreePath(tree), null);
      }
      return findings;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(Map.Entry<String, String> entry) {
      super(URI.create("string:///" + entry.getKey()), Kind.SOURCE);
      this.text = entry.getValue();
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class Scan extends TreePathScanner<@Nullable Void, @Nullable Void> {
    private final List<Finding> findings;
    private final String file;
    private final List<String> lines;
    private final SourcePositions positions;

    Scan(String file, String text, Trees trees, List<Finding> findings) {
      this.file = file;
      this.lines = text.lines().toList();
      this.positions = trees.getSourcePositions();
      this.findings = findings;
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, @Nullable Void unused) {
      if (FORBIDDEN_NAME.matcher(type.getSimpleName()).matches()) {
        report("name", type, "\"" + type.getSimpleName() + "\" says nothing: name what it does.");
      }
      checkWords(type, type.getSimpleName().toString());
      return super.visitClass(type, null);
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
      long length = linesOf(method) - linesOfTexts(method);
      if (length > METHOD_LINES_MAX
          && !isTableOfTest(method)
          && !isExempt(textOf(method), "method-length")) {
        report(
            "method-length",
            method,
            method.getName() + " has " + length + " lines, more than " + METHOD_LINES_MAX + ".");
      }
      int parameters = method.getParameters().size();
      if (parameters > PARAMETERS_MAX
          && !isOverride(method)
          && !isRecordConstructor()
          && !isExempt(textOf(method), "parameters")) {
        report(
            "parameters",
            method,
            method.getName() + " takes " + parameters + ", more than " + PARAMETERS_MAX + ".");
      }
      checkWords(method, method.getName().toString());
      return super.visitMethod(method, null);
    }

    @Override
    public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
      Set<Modifier> flags = variable.getModifiers().getFlags();
      boolean isField = getCurrentPath().getParentPath().getLeaf() instanceof ClassTree;
      if (isField && flags.contains(Modifier.STATIC) && !flags.contains(Modifier.FINAL)) {
        report("static-state", variable, variable.getName() + " is static and changes.");
      }
      checkWords(variable, variable.getName().toString());
      return super.visitVariable(variable, null);
    }

    @Override
    public @Nullable Void visitAnnotation(AnnotationTree annotation, @Nullable Void unused) {
      if (annotation.getAnnotationType().toString().equals("SuppressWarnings")) {
        int at = (int) lineOf(annotation);
        boolean reasoned =
            lineAt(at).contains("//") || isComment(lineAt(at - 1)) || isComment(lineAt(at + 1));
        if (!reasoned) {
          report("suppression", annotation, "Say in a comment beside it why this is right.");
        }
      }
      return super.visitAnnotation(annotation, null);
    }

    private void checkWords(Tree declaration, String name) {
      String words = name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
      if (RETIRED_WORD.matcher(words).find() && !FIXED_NAMES.contains(name)) {
        report(
            "term", declaration, name + " uses a second name for a concept; see CONTRIBUTING.md.");
      }
    }

    private String textOf(Tree tree) {
      int first = (int) lineOf(tree) - 1;
      return String.join("\n", lines.subList(first, first + (int) linesOf(tree)));
    }

    private long linesOf(Tree tree) {
      return line(positions.getEndPosition(unit(), tree)) - lineOf(tree) + 1;
    }

    /**
     * Counts the lines in text blocks, which are data and do not count toward a method's length.
     */
    private long linesOfTexts(MethodTree method) {
      long[] lines = {0};
      new TreeScanner<@Nullable Void, @Nullable Void>() {
        @Override
        public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void unused) {
          lines[0] += linesOf(literal) - 1;
          return null;
        }
      }.scan(method, null);
      return lines[0];
    }

    /** Whether a method only returns test cases. Such a list may exceed the length limit. */
    private boolean isTableOfTest(MethodTree method) {
      return file.contains("/src/test/")
          && method.getBody() != null
          && method.getBody().getStatements().size() == 1
          && method.getBody().getStatements().getFirst() instanceof ReturnTree;
    }

    private boolean isRecordConstructor() {
      return getCurrentPath().getParentPath().getLeaf().getKind() == Tree.Kind.RECORD;
    }

    /** Overrides are exempt, because the supertype dictates their signature. */
    private static boolean isOverride(MethodTree method) {
      return method.getModifiers().getAnnotations().stream()
          .anyMatch(a -> a.getAnnotationType().toString().equals("Override"));
    }

    private String lineAt(int number) {
      return number >= 1 && number <= lines.size() ? lines.get(number - 1) : "";
    }

    private static boolean isComment(String line) {
      String text = line.strip();
      return text.startsWith("//") || text.startsWith("*") || text.startsWith("/*");
    }

    private CompilationUnitTree unit() {
      return getCurrentPath().getCompilationUnit();
    }

    private long lineOf(Tree tree) {
      return line(positions.getStartPosition(unit(), tree));
    }

    private long line(long position) {
      return position < 0 ? 0 : unit().getLineMap().getLineNumber(position);
    }

    private void report(String rule, Tree tree, String advice) {
      findings.add(new Finding(rule, file, lineOf(tree), advice));
    }
  }
}
