/** The Weir client, with the message model and the wire protocol. */
@org.jspecify.annotations.NullMarked
module dev.weir.client {
  requires static transitive org.jspecify;
  requires transitive dev.weir.topology;

  exports dev.weir.client;
  exports dev.weir.client.protocol;
  exports dev.weir.client.tls;
  exports dev.weir.messages;
}
