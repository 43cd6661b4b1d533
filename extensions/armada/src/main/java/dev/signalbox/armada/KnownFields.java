package dev.signalbox.armada;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import java.io.InputStream;

/** Parses messages and discards fields that our .proto lacks, such as a submitted job's pod. */
record KnownFields<T extends Message>(Parser<T> parser) implements Marshaller<T> {
  static <T extends Message> KnownFields<T> of(Parser<T> all) {
    return new KnownFields<>(DiscardUnknownFieldsParser.wrap(all));
  }

  @Override
  public InputStream stream(T message) {
    return message.toByteString().newInput();
  }

  @Override
  public T parse(InputStream bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL
          .withDescription("Armada sent a malformed message")
          .withCause(e)
          .asRuntimeException();
    }
  }
}
