package dev.signalbox.ml.tree;

import static dev.signalbox.ml.tree.NativeLibrary.check;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.sql.extended.ExtendedException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import ml.dmlc.xgboost4j.java.XGBoostJNI;
import org.jspecify.annotations.Nullable;

/** Rows in XGBoost's native memory. */
public final class TreeData implements AutoCloseable {
  private final int rows;
  private long handle;

  private TreeData(long handle, int rows) {
    this.handle = handle;
    this.rows = rows;
  }

  static TreeData of(Matrix matrix) {
    long[] handle = new long[1];
    check(
        XGBoostJNI.XGDMatrixCreateFromMat(
            matrix.values(), matrix.rows(), matrix.columns(), Float.NaN, handle));
    return new TreeData(handle[0], matrix.rows());
  }

  /** Copies features from native memory, where they are floats in row-major order. */
  public static TreeData of(MemorySegment features, int columns, float[] labels) {
    NativeLibrary.load();
    TreeData data = new TreeData(copyInParallel(features, labels.length, columns), labels.length);
    try {
      check(XGBoostJNI.XGDMatrixSetFloatInfo(data.handle, "label", labels));
      return data;
    } catch (ExtendedException e) {
      data.close();
      throw e;
    }
  }

  /** Calls the C function directly, because XGBoost4J wraps only its single-threaded variant. */
  // A downcall is restricted; the launcher enables native access.
  @SuppressWarnings("restricted")
  private static long copyInParallel(MemorySegment features, long rows, long columns) {
    MethodHandle create =
        Linker.nativeLinker()
            .downcallHandle(
                SymbolLookup.loaderLookup().findOrThrow("XGDMatrixCreateFromMat_omp"),
                FunctionDescriptor.of(
                    JAVA_INT, ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_FLOAT, ADDRESS, JAVA_INT));
    int threads = Runtime.getRuntime().availableProcessors();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment created = arena.allocate(JAVA_LONG);
      check((int) create.invokeExact(features, rows, columns, Float.NaN, created, threads));
      return created.get(JAVA_LONG, 0);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("a C function throws no checked exception", e);
    }
  }

  /** Sets {@code weight} for each row, or {@code feature_weights} for each column. */
  public void set(String field, float @Nullable [] values) {
    if (values != null) {
      check(XGBoostJNI.XGDMatrixSetFloatInfo(handle, field, values));
    }
  }

  public int rows() {
    return rows;
  }

  long handle() {
    return handle;
  }

  @Override
  public void close() {
    if (handle != 0) {
      XGBoostJNI.XGDMatrixFree(handle);
      handle = 0;
    }
  }
}
