package dev.signalbox.ml.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NativeLibraryTest {
  @Test
  void aMissingOpenMpRuntimeNamesItsPackage() {
    Error cause = new UnsatisfiedLinkError("libgomp.so.1: cannot open shared object file");
    assertThat(NativeLibrary.unavailable(cause))
        .hasMessageContainingAll("SB-MODEL-503", "libgomp1");
  }
}
