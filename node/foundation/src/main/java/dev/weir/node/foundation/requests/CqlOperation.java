package dev.weir.node.foundation.requests;

/** The types of the CQL endpoint's requests, as the metrics count them. */
public enum CqlOperation {
  /** A SELECT, except on system tables. */
  READ("cql_read"),
  WRITE("cql_write"),
  OTHER("cql_other");

  private final String label;

  CqlOperation(String label) {
    this.label = label;
  }

  /** The value of {@link AnsweredRequest#operation}. */
  public String label() {
    return label;
  }
}
