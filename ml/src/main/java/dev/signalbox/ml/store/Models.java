package dev.signalbox.ml.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.ml.model.Model;
import dev.signalbox.sql.child.Extension;
import dev.signalbox.sql.extended.Expression.Name;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;

/** Saves and loads a {@link Model} as the parts of a {@link ModelStore}. */
public final class Models {
  private static final String METADATA = "metadata";
  private static final String PARAMETERS = "parameters";

  /** Only for export: the name of each matrix column, as a JSON array. */
  private static final String FEATURES = "features";

  private Models() {}

  public static void save(Extension.Context context, Name name, Model model)
      throws SQLException, IOException {
    Map<String, byte[]> parts =
        Map.of(
            METADATA, model.metadata().getBytes(UTF_8),
            PARAMETERS, model.parameters(),
            FEATURES, new ObjectMapper().writeValueAsBytes(model.features().names()));
    new ModelStore(context).save(name, parts);
  }

  /** Throws an {@link ExtendedException} if the table is missing, damaged or not a model. */
  public static Model load(Extension.Context context, Name name) throws SQLException, IOException {
    Map<String, byte[]> parts = new ModelStore(context).load(name);
    byte[] metadata = parts.get(METADATA);
    byte[] parameters = parts.get(PARAMETERS);
    if (metadata == null || parameters == null) {
      throw ModelStore.damaged(name, "a part is missing");
    }
    return Model.decode(new String(metadata, UTF_8), parameters);
  }
}
