package dev.signalbox.server.transport.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.KeptJob;
import dev.signalbox.api.v1.ListJobsResponse;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunManyResponse;
import dev.signalbox.api.v1.Task;
import java.util.Set;

/** Prints messages as JSON. A separate class, so that descriptors do not load at startup. */
final class JsonForm {
  /** Fields that are printed even when empty, so that scripts need no presence check. */
  static final Set<FieldDescriptor> ALWAYS =
      Set.of(
          ApplyJobsResponse.getDescriptor().findFieldByName("changes"),
          ApplyJobsResponse.getDescriptor().findFieldByName("unchanged"),
          ClusterInfo.getDescriptor().findFieldByName("survives_loss"),
          ClusterInfo.Member.getDescriptor().findFieldByName("leads"),
          ClusterInfo.Member.getDescriptor().findFieldByName("votes"),
          ClusterInfo.Worker.getDescriptor().findFieldByName("running"),
          ClusterInfo.Worker.getDescriptor().findFieldByName("slots"),
          FetchResponse.getDescriptor().findFieldByName("responses"),
          FetchResponse.getDescriptor().findFieldByName("end"),
          JobStatus.getDescriptor().findFieldByName("code"),
          JobStatus.getDescriptor().findFieldByName("message"),
          KeptJob.getDescriptor().findFieldByName("paused"),
          ListJobsResponse.getDescriptor().findFieldByName("jobs"),
          ListResponse.getDescriptor().findFieldByName("runs"),
          RunManyResponse.getDescriptor().findFieldByName("items"),
          Run.getDescriptor().findFieldByName("message"),
          Task.getDescriptor().findFieldByName("attempts"));

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().omittingInsignificantWhitespace().includingDefaultValueFields(ALWAYS);

  private JsonForm() {}

  /** Prints the message as one line of JSON. */
  static String print(MessageOrBuilder message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("only messages with Any fail to be printed", e);
    }
  }
}
