/** The Weir client and the message model. Nodes use its other packages from the class path. */
@org.jspecify.annotations.NullMarked
module dev.weir.client {
  requires static transitive org.jspecify;
  requires transitive dev.weir.topology;

  exports dev.weir.client;
  exports dev.weir.client.tls;
  exports dev.weir.messages;
}
