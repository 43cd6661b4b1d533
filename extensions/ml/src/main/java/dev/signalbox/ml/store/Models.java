package dev.signalbox.ml.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.store.ModelStore.Parts;
import dev.signalbox.ml.table.StagingTable;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Saves and loads the versions of a {@link Model} as the parts of a {@link ModelStore}. */
public final class Models {
  private static final String METADATA = "metadata";
  private static final String PARAMETERS = "parameters";
  private static final String VERSION = "version";

  /** Only for export: the name of each matrix column, as a JSON array. */
  private static final String FEATURES = "features";

  private static final int KEPT_BY_DEFAULT = 10;
  private static final Pattern VERSIONED_NAME = Pattern.compile("(?s)(.+)@\\d{1,9}");
  private static final Pattern EARLIER_PART = Pattern.compile("v(\\d{1,9})\\..+");
  private static final Parts NO_PARTS = new Parts(Map.of(), Map.of());
  private static final ObjectMapper JSON = new ObjectMapper();

  /** One trained version of a model. The run and the time are empty if unknown. */
  public record Version(int number, String run, String time, Model model) {}

  private Models() {}

  /** Adds a version, and drops those beyond the model's limit. */
  public static void save(ExtendedSql.Context context, Name name, Model model)
      throws SQLException, IOException {
    OptionalInt asked = ((ExtendedStatement.Train) context.statement()).keptVersions();
    long saved =
        new Tables(context)
            .replace(
                name,
                Tables.Content.MODEL,
                staging -> {
                  Parts previous = previous(context, name, staging);
                  JsonNode last = header(name, previous, "");
                  int number = previous.checksums().isEmpty() ? 1 : number(last) + 1;
                  if (number > 1) {
                    warnOfOtherClass(context, model, last);
                  }
                  int keep = asked.orElse(last.path("keep").asInt(KEPT_BY_DEFAULT));
                  JsonNode header =
                      JSON.createObjectNode()
                          .put(VERSION, number)
                          .put("keep", keep)
                          .putPOJO("scoring", model.scoring())
                          .put("run", context.run())
                          .put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
                  Map<String, byte[]> parts =
                      Map.of(
                          METADATA,
                          model.metadata().getBytes(UTF_8),
                          PARAMETERS,
                          model.parameters(),
                          FEATURES,
                          JSON.writeValueAsBytes(model.features().names()),
                          VERSION,
                          JSON.writeValueAsBytes(header));
                  Map<String, String> carried = new TreeMap<>();
                  for (String part : previous.checksums().keySet()) {
                    OptionalInt earlier = versionOf(part);
                    if (earlier.orElse(number - 1) > number - keep) {
                      carried.put(part, earlier.isPresent() ? part : prefix(number - 1) + part);
                    }
                  }
                  new ModelStore(context).fill(staging, parts, previous, carried);
                  return number;
                });
    context.log().line("This is version " + saved + " of " + name.text() + ".");
  }

  private static void warnOfOtherClass(
      ExtendedSql.Context context, Model model, JsonNode previous) {
    int positive = model.scoring().positive();
    if (model.label().classes().size() == 2
        && !model.isClustering()
        && positive != previous.at("/scoring/positive").asInt(Scoring.DEFAULT.positive())) {
      context
          .log()
          .line(
              WarningCode.ML_POSITIVE_CLASS.prefix()
                  + "the positive class is '%s', unlike in the previous version, so Precision and Recall are not comparable. model.positive_class chooses it."
                      .formatted(model.label().className(positive)));
    }
  }

  /**
   * Loads the record of the model's earlier versions. If their table is damaged, they are dropped
   * with a warning instead of an error, because retraining is how users repair a model.
   */
  private static Parts previous(ExtendedSql.Context context, Name name, StagingTable staging)
      throws SQLException, IOException {
    if (new Tables(context).columns(staging.target()).isEmpty()) {
      return NO_PARTS;
    }
    try {
      return new ModelStore(context).load(name, staging.target(), List.of(VERSION));
    } catch (ExtendedException e) {
      // The table may only look damaged: in PostgreSQL, a transaction with an old snapshot sees it
      // empty after another writer's TRUNCATE. Fail rather than drop intact versions.
      if (context.store().dialect() == Dialect.POSTGRES
          && context.store().connection().getTransactionIsolation()
              > java.sql.Connection.TRANSACTION_READ_COMMITTED) {
        throw ModelStore.error(
            ErrorCode.MODEL_TARGET_CONFLICT,
            name,
            "cannot be read in this transaction's snapshot. Train it outside the transaction");
      }
      context
          .log()
          .line(
              WarningCode.ML_STORED_TABLE.prefix()
                  + "the earlier versions of "
                  + name.text()
                  + " cannot be read, and are dropped.");
      return NO_PARTS;
    }
  }

  /** Throws an {@link ExtendedException} if the table is missing, damaged or not a model. */
  public static Model load(ExtendedSql.Context context, Name name)
      throws SQLException, IOException {
    Version version = version(context, name);
    if (version.number() > 1) {
      context
          .log()
          .line(
              "Using version "
                  + version.number()
                  + " of "
                  + withoutVersion(name).orElse(name).text()
                  + ".");
    }
    return version.model();
  }

  /** Loads the latest version, or the one specified in a name such as {@code churn@3}. */
  public static Version version(ExtendedSql.Context context, Name name)
      throws SQLException, IOException {
    List<String> wanted = new ArrayList<>(List.of(VERSION, METADATA, PARAMETERS, FEATURES));
    Name model = withoutVersion(name).orElse(null);
    // A table literally named like churn@3 takes precedence, because it may predate model versions.
    if (model == null || new Tables(context).find(name).isPresent()) {
      return decode(name, new ModelStore(context).load(name, wanted), "");
    }
    int number = Integer.parseInt(name.text().substring(model.text().length() + 1));
    wanted.add(prefix(number) + "%");
    Parts parts = new ModelStore(context).load(model, wanted);
    int latest = number(header(name, parts, ""));
    if (number != latest && earlierVersions(parts).noneMatch(each -> each == number)) {
      throw ModelStore.error(
          ErrorCode.MODEL_NOT_FOUND,
          model,
          "has no version %s. Its oldest is %s, and its latest is %s"
              .formatted(number, earlierVersions(parts).min().orElse(latest), latest));
    }
    return decode(name, parts, number == latest ? "" : prefix(number));
  }

  /** All versions, oldest first. Their models lack the parameters. */
  public static List<Version> list(ExtendedSql.Context context, Name name)
      throws SQLException, IOException {
    Name model =
        new Tables(context).find(name).isPresent() ? name : withoutVersion(name).orElse(name);
    Parts parts = new ModelStore(context).load(model, List.of("%" + VERSION, "%" + METADATA));
    return Stream.concat(earlierVersions(parts).mapToObj(Models::prefix), Stream.of(""))
        .map(prefix -> decode(name, parts, prefix))
        .toList();
  }

  static Optional<Name> withoutVersion(Name name) {
    Matcher versioned = VERSIONED_NAME.matcher(name.text());
    return versioned.matches()
        ? Optional.of(new Name(versioned.group(1), name.offset()))
        : Optional.empty();
  }

  private static Version decode(Name name, Parts parts, String prefix) {
    byte[] metadata = parts.loaded().get(prefix + METADATA);
    if (metadata == null || !parts.checksums().containsKey(prefix + PARAMETERS)) {
      throw ModelStore.damaged(name, "a part is missing");
    }
    JsonNode header = header(name, parts, prefix);
    return new Version(
        number(header),
        header.path("run").asText(),
        header.path("time").asText(),
        Model.decode(
                new String(metadata, UTF_8),
                parts.loaded().getOrDefault(prefix + PARAMETERS, new byte[0]))
            .withScoring(scoring(name, header)));
  }

  private static Scoring scoring(Name name, JsonNode header) {
    try {
      return header.hasNonNull("scoring")
          ? JSON.treeToValue(header.get("scoring"), Scoring.class)
          : Scoring.DEFAULT;
    } catch (IOException e) {
      throw ModelStore.damaged(name, "its scoring cannot be read");
    }
  }

  private static JsonNode header(Name name, Parts parts, String prefix) {
    try {
      return JSON.readTree(parts.loaded().getOrDefault(prefix + VERSION, new byte[0]));
    } catch (IOException e) {
      throw ModelStore.damaged(name, "its version is not JSON");
    }
  }

  /** A model that was saved before versioning has no number, and counts as version 1. */
  private static int number(JsonNode header) {
    return header.path(VERSION).asInt(1);
  }

  private static IntStream earlierVersions(Parts parts) {
    return parts.checksums().keySet().stream()
        .flatMapToInt(part -> versionOf(part).stream())
        .distinct()
        .sorted();
  }

  /** Parses the version from a name such as {@code v3.parameters}; empty without that prefix. */
  private static OptionalInt versionOf(String part) {
    Matcher earlier = EARLIER_PART.matcher(part);
    return earlier.matches()
        ? OptionalInt.of(Integer.parseInt(earlier.group(1)))
        : OptionalInt.empty();
  }

  private static String prefix(int number) {
    return "v" + number + ".";
  }
}
