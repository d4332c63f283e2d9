package dev.weir.chaos.nemesis;

import java.io.IOException;

/**
 * Intercepts the frames of one connection between a node and its database. Requests and responses
 * arrive on separate threads.
 */
interface CqlFilter {

  void asked(CqlFrame question, CqlLine line) throws IOException;

  void answered(CqlFrame answer, CqlLine line) throws IOException;
}
