package dev.signalbox.files;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.signalbox.core.codec.Hashes;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.security.MessageDigest;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * SHA-256 for large blobs, by the system's OpenSSL if there is one. The JDK's is fast only with the
 * optimizing compiler, which the CLI and small servers do not use.
 */
public final class BlobDigest extends MessageDigest {
  /** For smaller blobs, loading the library costs more time than it saves. */
  private static final long NATIVE_BYTES_MIN = 8L << 20;

  /** Limits each native call, because it blocks garbage collection. */
  private static final int CALL_BYTES_MAX = 64 * 1024;

  private static final int HASH_BYTES = 32;

  private record Library(MethodHandle init, MethodHandle update, MethodHandle finish) {
    static final @Nullable Library SYSTEM = load();

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static @Nullable Library load() {
      try {
        SymbolLookup symbols = SymbolLookup.libraryLookup("libcrypto.so.3", Arena.global());
        BiFunction<String, FunctionDescriptor, MethodHandle> bind =
            (name, type) ->
                Linker.nativeLinker()
                    .downcallHandle(symbols.findOrThrow(name), type, Linker.Option.critical(true));
        return new Library(
            bind.apply("SHA256_Init", FunctionDescriptor.ofVoid(ADDRESS)),
            bind.apply("SHA256_Update", FunctionDescriptor.ofVoid(ADDRESS, ADDRESS, JAVA_LONG)),
            bind.apply("SHA256_Final", FunctionDescriptor.ofVoid(ADDRESS, ADDRESS)));
      } catch (IllegalArgumentException | NoSuchElementException e) {
        return null;
      }
    }
  }

  private final Library library;

  /** A SHA256_CTX, which has 112 bytes and no pointers. */
  private final MemorySegment state = MemorySegment.ofArray(new long[16]);

  private BlobDigest(Library library) {
    super("SHA-256");
    this.library = library;
    engineReset();
  }

  /** Chooses the fastest implementation for a blob of about this size. */
  public static MessageDigest of(long bytes) {
    Library library = bytes < NATIVE_BYTES_MIN ? null : Library.SYSTEM;
    return library == null ? Hashes.sha256() : new BlobDigest(library);
  }

  @Override
  protected void engineUpdate(byte input) {
    engineUpdate(new byte[] {input}, 0, 1);
  }

  @Override
  protected void engineUpdate(byte[] input, int offset, int length) {
    MemorySegment all = MemorySegment.ofArray(input).asSlice(offset, length);
    try {
      for (long at = 0; at < length; at += CALL_BYTES_MAX) {
        library.update.invokeExact(state, all.asSlice(at), Math.min(CALL_BYTES_MAX, length - at));
      }
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected byte[] engineDigest() {
    byte[] hash = new byte[HASH_BYTES];
    try {
      library.finish.invokeExact(MemorySegment.ofArray(hash), state);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
    engineReset();
    return hash;
  }

  @Override
  protected void engineReset() {
    try {
      library.init.invokeExact(state);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
