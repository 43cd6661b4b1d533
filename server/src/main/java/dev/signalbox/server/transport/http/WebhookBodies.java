package dev.signalbox.server.transport.http;

import com.google.protobuf.ByteString;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ServiceException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Reads the bodies of webhook deliveries, which must arrive before their signatures can be checked.
 * They have their own memory budget. When it is full, the oldest incomplete upload is closed
 * instead of the newest, so stalled uploads cannot keep the real sender out.
 */
final class WebhookBodies {
  static final int LARGEST_BODIES_MAX = 8;
  private static final int PIECE_BYTES = 8 * 1024;

  private final int bytesMax;

  /** The bytes received per upload, oldest first. A key closes its upload's connection. */
  private final LinkedHashMap<Runnable, Integer> uploads = new LinkedHashMap<>();

  private long heldBytes;

  WebhookBodies(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  ByteString read(Exchange exchange) {
    requireFits(exchange.contentLength());
    Runnable upload = exchange::abort;
    try {
      InputStream in = exchange.body();
      ByteString body = ByteString.EMPTY;
      for (byte[] piece = in.readNBytes(PIECE_BYTES);
          piece.length > 0;
          piece = in.readNBytes(PIECE_BYTES)) {
        body = body.concat(ByteString.copyFrom(piece));
        requireFits(body.size());
        hold(upload, piece.length).forEach(Runnable::run);
      }
      exchange.received();
      return body;
    } catch (ServiceException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw exchange.unreadable(e);
    } finally {
      release(upload);
    }
  }

  private void requireFits(long bytes) {
    if (bytes > bytesMax) {
      throw new ServiceException(
          ErrorCode.HTTP_BODY_TOO_LARGE, "the body is larger than " + bytesMax + " bytes");
    }
  }

  /** Accounts for received bytes, and returns the uploads that must be closed to make room. */
  synchronized List<Runnable> hold(Runnable upload, int bytes) {
    uploads.merge(upload, bytes, Integer::sum);
    heldBytes += bytes;
    List<Runnable> evicted = new ArrayList<>();
    while (heldBytes > (long) LARGEST_BODIES_MAX * bytesMax) {
      evicted.add(uploads.sequencedKeySet().getFirst());
      release(evicted.getLast());
    }
    return evicted;
  }

  private synchronized void release(Runnable upload) {
    heldBytes -= Objects.requireNonNullElse(uploads.remove(upload), 0);
  }
}
