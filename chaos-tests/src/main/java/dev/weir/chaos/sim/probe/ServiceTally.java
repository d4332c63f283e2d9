package dev.weir.chaos.sim.probe;

import dev.weir.chaos.evidence.Service;
import dev.weir.messages.WeirException;

/** Counts a probe's requests and failures. */
final class ServiceTally {

  private final String where;
  private long asked;
  private long failed;
  private String example = "";

  ServiceTally(String where) {
    this.where = where;
  }

  void answered() {
    asked++;
  }

  void failed(WeirException reason) {
    asked++;
    failed++;
    example = reason.toString();
  }

  Service told() {
    return new Service(where, asked, failed, example);
  }
}
