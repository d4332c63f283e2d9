package dev.weir.chaos.nemesis;

import java.io.IOException;
import java.io.OutputStream;

/** The output streams to both ends of a proxied connection. */
record CqlLine(OutputStream database, OutputStream node) {

  void ask(CqlFrame question) throws IOException {
    question.write(database);
  }

  void answer(CqlFrame answer) throws IOException {
    answer.write(node);
  }
}
