package dev.signalbox.server.rpc;

import com.google.protobuf.Message;

/** Measures the encoded size of a message in a response page. */
public interface Sizing {
  /** The size in gRPC, including the tag and length prefix. */
  Sizing PROTOBUF = message -> message.getSerializedSize() + 5;

  int bytes(Message message);
}
