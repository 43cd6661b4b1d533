package dev.signalbox.fuzz;

import static dev.signalbox.fuzz.Invariants.require;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Fuzz checks for the binary codecs. A decoder may throw only {@link MalformedException}, and any
 * value that it accepts must be encodable again.
 */
final class CodecChecks {
  static final int MAC_BYTES = 16;
  static final String TOKEN_PREFIX = "sb1_";

  private static final byte[] KEY = new byte[32];
  static final TokenCodec TOKENS = new TokenCodec(KEY);

  private CodecChecks() {}

  /** Decodes the input as a token, then signs it and decodes that: a fuzzer cannot guess a MAC. */
  static void token(byte[] input) {
    require(TOKENS.decode(TOKEN_PREFIX + new String(input, US_ASCII)).isEmpty(), "no forgery");
    TOKENS
        .decode(signed(input))
        .ifPresent(
            token ->
                require(
                    TOKENS.decode(TOKENS.encode(token)).equals(Optional.of(token)), "round trip"));
  }

  static String signed(byte[] content) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(KEY, "HmacSHA256"));
      mac.update("signalbox token\0".getBytes(US_ASCII));
      ByteWriter all = new ByteWriter(64).raw(content, 0, content.length);
      all.raw(mac.doFinal(content), 0, MAC_BYTES);
      return TOKEN_PREFIX
          + Base64.getUrlEncoder().withoutPadding().encodeToString(all.toByteArray());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static void frame(byte[] input) {
    roundTrip(
        input,
        bytes -> FrameCodec.read(new ByteReader(bytes)),
        frame -> {
          // Unpack the rows too, because readers do so later without validating them again.
          return withoutLength(
              frame instanceof Frame.Rows rows
                  ? new Frame.Rows(FrameCodec.unpackRows(rows.packed()))
                  : frame);
        });
  }

  static byte[] withoutLength(Frame frame) {
    ByteReader bytes = new ByteReader(FrameCodec.toBytes(frame));
    bytes.skip(Integer.BYTES);
    return bytes.rest();
  }

  static void entry(byte[] input) {
    roundTrip(input, Entry::decode, Entry::encode);
  }

  /** Round-trips a snapshot, including runs, jobs, scheduled times, backfills and alerts. */
  static void snapshot(byte[] input) {
    roundTrip(input, CodecChecks::readState, CodecChecks::writeState);
  }

  private static State readState(byte[] bytes) {
    try {
      return StateCodec.read(new ByteArrayInputStream(bytes));
    } catch (EOFException e) {
      throw new MalformedException("it ends too early", e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] writeState(State state) {
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      StateCodec.copy(state).write(bytes);
      return bytes.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> void roundTrip(
      byte[] input, Function<byte[], T> decode, Function<T, byte[]> encode) {
    T value;
    try {
      value = decode.apply(input);
    } catch (MalformedException e) {
      return;
    }
    byte[] written = encode.apply(value);
    require(Arrays.equals(encode.apply(decode.apply(written)), written), "round trip");
  }
}
