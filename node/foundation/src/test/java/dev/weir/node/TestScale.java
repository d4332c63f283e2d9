package dev.weir.node;

/**
 * Chooses how large the long tests are. The default scale fits all of them into an hour on two
 * cores. {@code -Dweir.scale=full} gives them their full sizes and fresh seeds.
 */
public final class TestScale {

  private static final String PROPERTY = "weir.scale";

  private TestScale() {}

  public static boolean isFull() {
    String scale = System.getProperty(PROPERTY, "default");
    return switch (scale) {
      case "default" -> false;
      case "full" -> true;
      default ->
          throw new IllegalArgumentException(
              "-D%s=%s: the scale is default or full".formatted(PROPERTY, scale));
    };
  }

  /** Returns the value for the scale of this run. */
  public static <T> T pick(T byDefault, T atFullScale) {
    return isFull() ? atFullScale : byDefault;
  }
}
