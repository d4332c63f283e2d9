package dev.weir.drivers;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seed's statements before and during an outage. They write, delete and rewrite partitions
 * whose sizes lie around the limits of pages and of the catch-up's ranges.
 */
final class RandomShapes {

  private static final String COLUMNS =
      "v int, t text, s int STATIC, l list<int>, m map<int, int>, f frozen<set<int>>";

  static final List<String> TABLES =
      List.of(
          "CREATE TABLE weir_test_shapes.rows (p bigint, a int, %s, PRIMARY KEY (p, a))"
              .formatted(COLUMNS),
          ("CREATE TABLE weir_test_shapes.grid (p bigint, q text, a int, b text, %s,"
                  + " PRIMARY KEY ((p, q), a, b)) WITH CLUSTERING ORDER BY (a DESC, b ASC)")
              .formatted(COLUMNS),
          "CREATE TABLE weir_test_shapes.counts (p bigint, a int, n counter, PRIMARY KEY (p, a))"
              + " WITH CLUSTERING ORDER BY (a DESC)");

  /** Rows with this time to live have expired before the regions are compared. */
  static final int SHORT_TTL_SECONDS = 1;

  private static final int[] SIZES = {99, 100, 101, 102, 150, 199, 201, 299, 301, 702, 1_503};

  /** Above a driver's page, ScyllaDB's 10,000 tombstones a page, and the largest range. */
  private static final int[] LARGE_SIZES = {5_001, 10_100, 17_000};

  private static final int SMALL_PARTITIONS = 120;
  private static final int WIDE_PARTITIONS = 18;

  /** ScyllaDB's most clustering keys in one statement. */
  private static final int MAX_KEYS = 100;

  /** The statements of each partition, in their order. */
  final List<List<String>> before = new ArrayList<>();

  final List<List<String>> during = new ArrayList<>();

  private final SplittableRandom random;

  RandomShapes(long seed) {
    random = new SplittableRandom(seed);
    List<Integer> sizes = new ArrayList<>();
    random.ints(SMALL_PARTITIONS, 1, 12).forEach(sizes::add);
    random.ints(WIDE_PARTITIONS, 0, SIZES.length).forEach(index -> sizes.add(SIZES[index]));
    sizes.add(LARGE_SIZES[random.nextInt(LARGE_SIZES.length)]);
    for (int size : sizes) {
      var partition = new Partition(size);
      before.add(partition.history(random.nextInt(3)));
      during.add(partition.history(random.nextInt(4)));
    }
  }

  private String anyOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private final class Partition {
    private final String table = anyOf("rows", "rows", "grid", "grid", "counts");
    private final boolean isGrid = table.equals("grid");
    private final String key;

    /** A fill writes every other value of {@code a}, so that two fills interleave. */
    private final int valuesOfA;

    private final int valuesOfB;

    Partition(int size) {
      key = "p = " + random.nextLong() + (isGrid ? " AND q = " + anyOf("''", "'é'") : "");
      valuesOfB = isGrid ? Math.min(size, Integer.parseInt(anyOf("1", "3", "101", "350"))) : 1;
      valuesOfA = 2 * Math.ceilDiv(size, valuesOfB);
    }

    List<String> history(int steps) {
      return IntStream.range(0, steps).boxed().flatMap(_ -> step()).toList();
    }

    /** A counter is only raised, because the databases leave a deleted counter undefined. */
    private Stream<String> step() {
      if (table.equals("counts")) {
        return update("n = n + " + random.nextInt(1, 9), "", random.nextBoolean());
      }
      return switch (random.nextInt(12)) {
        case 0, 1, 2 -> fill();
        case 3 -> Stream.of(delete("", key));
        case 4 -> Stream.of(delete("", anyRange()));
        case 5 -> Stream.concat(Stream.of(delete("", anyOf(key, anyRange()))), fill());
        case 6 -> queue();
        case 7 -> rows(false).map(where -> delete(anyOf("", "", "v", "l", "m[1]"), where));
        case 8 -> update("v = 3", "USING TTL " + anyOf("99999", "" + SHORT_TTL_SECONDS), false);
        case 9 ->
            Stream.of(
                "UPDATE weir_test_shapes.%s SET s = %s WHERE %s"
                    .formatted(table, anyOf("1", "2", "null"), key));
        case 10 -> Stream.of(insert());
        default ->
            update(anyOf("l = l + [1]", "l = [2]", "m[1] = 1", "f = {1}", "t = 't'"), "", false);
      };
    }

    private Stream<String> fill() {
      return update("v = " + random.nextInt(), "", true);
    }

    /** A run of tombstones, with a few rows on both sides. */
    private Stream<String> queue() {
      int parity = random.nextInt(2);
      List<String> all = rowsBetween(parity, valuesOfA).toList();
      return Stream.concat(
          all.stream()
              .map(
                  where -> "UPDATE weir_test_shapes.%s SET v = 4 WHERE %s".formatted(table, where)),
          rowsBetween(parity + 2 * random.nextInt(3), valuesOfA - 2 * random.nextInt(6))
              .map(where -> delete("", where)));
    }

    private String insert() {
      String values = key.replaceAll("[pq] = ", "").replace(" AND", ",");
      return "INSERT INTO weir_test_shapes.%s (%s) VALUES (%s, %d%s)"
          .formatted(
              table,
              isGrid ? "p, q, a, b" : "p, a",
              values,
              random.nextInt(valuesOfA),
              isGrid ? ", " + textOf(random.nextInt(valuesOfB)) : "");
    }

    private Stream<String> update(String assignment, String using, boolean whole) {
      return rows(whole)
          .map(where ->
              "UPDATE weir_test_shapes.%s %s SET %s WHERE %s"
                  .formatted(table, using, assignment, where));
    }

    private String delete(String column, String where) {
      return "DELETE %s FROM weir_test_shapes.%s WHERE %s".formatted(column, table, where);
    }

    private String anyRange() {
      int a = random.nextInt(valuesOfA);
      String from = "a %s %d".formatted(anyOf(">", ">="), a);
      String to = "a %s %d".formatted(anyOf("<", "<="), a + 1 + random.nextInt(valuesOfA));
      String ofB = "a = %d AND b >= %s".formatted(a, textOf(random.nextInt(valuesOfB)));
      return key
          + " AND "
          + anyOf(from, to, from + " AND " + to, "a = " + a, isGrid ? ofB : "a >= 0");
    }

    private Stream<String> rows(boolean whole) {
      int from = random.nextInt(whole ? 2 : valuesOfA);
      return rowsBetween(from, whole ? valuesOfA : from + 1 + random.nextInt(valuesOfA - from));
    }

    /** Returns conditions that together name the rows of every other {@code a}. */
    private Stream<String> rowsBetween(int from, int to) {
      List<String> ofB =
          isGrid
              ? lists(IntStream.range(0, valuesOfB).mapToObj(RandomShapes::textOf), MAX_KEYS)
                  .map(" AND b IN "::concat)
                  .toList()
              : List.of("");
      Stream<String> values =
          IntStream.iterate(from, a -> a < to, a -> a + 2).mapToObj(Integer::toString);
      return lists(values, Math.max(1, MAX_KEYS / valuesOfB))
          .flatMap(ofA -> ofB.stream().map(more -> key + " AND a IN " + ofA + more));
    }
  }

  private static Stream<String> lists(Stream<String> values, int size) {
    return values
        .gather(Gatherers.windowFixed(size))
        .map(some -> some.stream().collect(joining(", ", "(", ")")));
  }

  /** The empty text is a valid clustering value. */
  private static String textOf(int number) {
    return number == 0 ? "''" : "'%d'".formatted(number);
  }
}
