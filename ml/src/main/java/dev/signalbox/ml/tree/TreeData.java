package dev.signalbox.ml.tree;

import static dev.signalbox.ml.tree.NativeLibrary.check;

import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.sql.extended.ExtendedException;
import java.lang.foreign.MemorySegment;
import ml.dmlc.xgboost4j.java.XGBoostJNI;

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
    long[] handle = new long[1];
    check(
        XGBoostJNI.XGDMatrixCreateFromMatRef(
            features.address(), labels.length, columns, Float.NaN, handle));
    TreeData data = new TreeData(handle[0], labels.length);
    try {
      check(XGBoostJNI.XGDMatrixSetFloatInfo(handle[0], "label", labels));
      return data;
    } catch (ExtendedException e) {
      data.close();
      throw e;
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
