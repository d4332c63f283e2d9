package dev.weir.node.ingest.format;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** A message in the source's own spelling, as a reader fills it in. Empty text means absent. */
final class Draft {

  /** A number, or a name that has a stable number. */
  String channel = "";

  /** What people call the channel, if that is not {@link #channel}. */
  String channelName = "";

  String id = "";
  String at = "";
  String editedAt = "";
  String author = "";
  String authorId = "";
  String content = "";
  String replyTo = "";

  /** For a message that is no ordinary one, such as an action. */
  String type = "";

  String payloadBase64 = "";
  JsonNode payload = MissingNode.getInstance();
  JsonNode attachments = MissingNode.getInstance();
  JsonNode reactions = MissingNode.getInstance();

  /** See {@link dev.weir.node.ingest.Entry#isBasic}. */
  boolean isBasic;

  /** Whether ids are text even where they resemble a number. */
  boolean hasOpaqueIds;

  /** The fields that the reader has not taken. */
  final ObjectNode extra;

  Draft(ObjectNode extra) {
    this.extra = extra;
  }
}
