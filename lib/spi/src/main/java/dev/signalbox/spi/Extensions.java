package dev.signalbox.spi;

import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Finds the implementations of an extension interface on the class path. An implementation is a
 * small class without state, which loads its libraries only when they are used.
 */
public final class Extensions {
  private Extensions() {}

  /** Loads all implementations, sorted by class name so that every process has the same order. */
  public static <T> List<T> all(Class<T> type) {
    return ServiceLoader.load(type, type.getClassLoader()).stream()
        .sorted(Comparator.comparing(provider -> provider.type().getName()))
        .map(ServiceLoader.Provider::get)
        .toList();
  }

  /** Returns the implementation of an interface that every complete installation has. */
  public static <T> T require(Class<T> type) {
    return all(type).stream()
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the installation is incomplete: no extension implements " + type.getName()));
  }
}
