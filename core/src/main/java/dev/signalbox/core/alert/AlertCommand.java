package dev.signalbox.core.alert;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that configure alert channels and record deliveries and server outages. */
public sealed interface AlertCommand extends Command {
  /** Replaces the alert channels with those from the server's configuration file. */
  record ConfigureAlerts(List<AlertChannel> channels) implements AlertCommand {
    private static final int TAG = 23;

    public ConfigureAlerts {
      channels = List.copyOf(channels);
    }

    @Override
    public void write(ByteWriter out) {
      AlertCodec.write(channels, out.u8(TAG));
    }
  }

  /** The leader has tried to send a message. The error is empty if it was delivered. */
  record AlertTried(String channel, long number, String error) implements AlertCommand {
    private static final int TAG = 24;

    public AlertTried {
      error = Bounds.message(error);
    }

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).string(channel).varint(number).string(error);
    }
  }

  /** The leader reports that a server is down or has recovered. */
  record ReportServer(String server, boolean down, String detail) implements AlertCommand {
    private static final int TAG = 36;

    public ReportServer {
      detail = Bounds.message(detail);
    }

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.SERVER_ALERTS).u8(TAG).string(server).bool(down).string(detail);
    }
  }

  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case ConfigureAlerts.TAG -> new ConfigureAlerts(AlertCodec.readChannels(in));
      case AlertTried.TAG -> new AlertTried(in.string(), in.varint(), in.string());
      case ReportServer.TAG -> new ReportServer(in.string(), in.bool(), in.string());
      default -> null;
    };
  }
}
