package dev.weir.node.proxy.statistics;

import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.proxy.rules.CallerNames;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;

/**
 * The metrics of the drivers' calls by table and by login. {@link StatementStatistics} hands its
 * counts over once a second, so a request touches no meter. Thread-safe.
 */
public final class CallMetrics {
  private static final String NO_LOGIN = "(none)";
  private static final String TABLE = "table";
  private static final String LOGIN = "login";

  public static final MetricGroup METRICS = new MetricGroup("CQL tables and logins");
  public static final Metric TABLE_REQUESTS =
      METRICS
          .counter("weir.cql.table.requests")
          .label(TABLE)
          .help(
              ("The drivers' answered reads and writes. A node names up to %d tables, and counts"
                      + " the rest as %s.")
                  .formatted(CallSeries.MAX_NAMES, CallSeries.OTHER));
  public static final Metric TABLE_ERRORS =
      METRICS
          .counter("weir.cql.table.errors")
          .label(TABLE)
          .help("Those that failed, also by the caller's mistake. A rule's refusal is no error.");
  public static final Metric TABLE_SECONDS =
      METRICS
          .counter("weir.cql.table.seconds")
          .label(TABLE)
          .help("The sum of their times from arrival to answer.");
  public static final Metric TABLE_WRITTEN =
      METRICS
          .counter("weir.cql.table.written.bytes")
          .label(TABLE)
          .help(
              "The uncompressed size of the successful write requests, with their values and"
                  + " their text or statement id.");
  public static final Metric LOGIN_REQUESTS =
      METRICS
          .counter("weir.cql.login.requests")
          .label(LOGIN)
          .help(
              ("The drivers' answered reads and writes. A node names up to %d logins, and counts"
                      + " the rest as %s. A driver without a password login counts as %s.")
                  .formatted(CallSeries.MAX_NAMES, CallSeries.OTHER, NO_LOGIN));
  public static final Metric LOGIN_ERRORS =
      METRICS.counter("weir.cql.login.errors").label(LOGIN).help(TABLE_ERRORS.help());
  public static final Metric LOGIN_SECONDS =
      METRICS.counter("weir.cql.login.seconds").label(LOGIN).help(TABLE_SECONDS.help());
  public static final Metric LOGIN_WRITTEN =
      METRICS.counter("weir.cql.login.written.bytes").label(LOGIN).help(TABLE_WRITTEN.help());

  /**
   * One statement's calls since the last handover.
   *
   * @param accepted whether the database has accepted the statement, which proves that its {@code
   *     tables} exist
   * @param byLogin by the login that the database has accepted, which may be empty
   */
  record Calls(List<String> tables, boolean accepted, Map<String, CallCounts> byLogin) {}

  private final CallSeries tables;
  private final CallSeries logins;

  public CallMetrics(MeterRegistry registry) {
    tables =
        new CallSeries(
            new CallSeries.Family(TABLE_REQUESTS, TABLE_ERRORS, TABLE_SECONDS, TABLE_WRITTEN),
            registry);
    logins =
        new CallSeries(
            new CallSeries.Family(LOGIN_REQUESTS, LOGIN_ERRORS, LOGIN_SECONDS, LOGIN_WRITTEN),
            registry);
  }

  synchronized void add(Calls calls) {
    // In a statement that the database has refused, a table's name may be made up, or be a value.
    if (calls.accepted()) {
      calls.tables().forEach(tables::admit);
    }
    calls
        .byLogin()
        .forEach((login, counts) -> {
          String shown = login.isEmpty() ? NO_LOGIN : CallerNames.shown(login);
          logins.admit(shown);
          logins.add(List.of(shown), counts);
          tables.add(calls.tables(), counts);
        });
  }

  /** See {@link CallSeries#expire}. */
  synchronized void expire() {
    tables.expire();
    logins.expire();
  }
}
