package dev.weir.chaos.bench.report;

import java.util.List;
import java.util.Locale;

/** Draws the bystander's p99 beside each crowd, without and with Weir, on a logarithmic axis. */
final class BystanderChart {

  /** A crowd, and the bystander's p99 beside it. */
  record Bars(String label, double directMillis, double weirMillis) {}

  private static final int WIDTH = 800;
  private static final int LEFT = 284;
  private static final int TOP = 64;
  private static final int ROW = 46;
  private static final int BAR = 17;
  private static final int DECADE = 104;
  private static final int DECADES = 4;
  private static final String DIRECT = "#b3480a";
  private static final String WEIR = "#1d5fa8";

  private BystanderChart() {}

  /** The picture has its own background, so that it is legible on a dark page too. */
  static String svg(List<Bars> crowds) {
    int bottom = TOP + ROW * crowds.size();
    var svg = new StringBuilder();
    add(
        svg,
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
            + " role='img'",
        WIDTH,
        bottom + 32);
    add(svg, "  font-family='Helvetica, Arial, sans-serif' font-size='14' fill='#1f2328'>");
    add(svg, "<title>The bystander's p99 beside a crowd or a job</title>");
    add(svg, "<rect width='100%%' height='100%%' rx='8' fill='#fff'/>");
    add(
        svg,
        "<text x='16' y='28' font-weight='bold'>A bystander's p99 beside a crowd or a job"
            + " (median round, logarithmic axis)</text>");
    add(svg, "<text x='%d' y='52' font-weight='bold' fill='%s'>■ direct</text>", LEFT, DIRECT);
    add(
        svg,
        "<text x='%d' y='52' font-weight='bold' fill='%s'>■ through Weir</text>",
        LEFT + DECADE,
        WEIR);
    for (int power = 0; power <= DECADES; power++) {
      int x = LEFT + DECADE * power;
      add(svg, "<path d='M%d %dv6' stroke='#57606a'/>", x, bottom);
      add(
          svg,
          "<text x='%d' y='%d' text-anchor='middle'>%,.0f ms</text>",
          x,
          bottom + 22,
          Math.pow(10, power));
    }
    add(
        svg,
        "<path d='M%d %dV%dh%d' fill='none' stroke='#57606a'/>",
        LEFT,
        TOP - 4,
        bottom,
        DECADE * DECADES);
    for (int i = 0; i < crowds.size(); i++) {
      Bars crowd = crowds.get(i);
      int y = TOP + ROW * i;
      add(
          svg,
          "<text x='%d' y='%d' text-anchor='end'>%s</text>",
          LEFT - 10,
          y + BAR + 5,
          crowd.label());
      bar(svg, y, crowd.directMillis(), DIRECT);
      bar(svg, y + BAR + 1, crowd.weirMillis(), WEIR);
    }
    return svg + "</svg>\n";
  }

  private static void bar(StringBuilder svg, int y, double millis, String colour) {
    long length = Math.round(DECADE * Math.log10(Math.max(1, millis)));
    add(
        svg,
        "<rect x='%d' y='%d' width='%d' height='%d' fill='%s'/>",
        LEFT,
        y,
        length,
        BAR,
        colour);
    add(
        svg,
        "<text x='%d' y='%d' font-size='13'>%s ms</text>",
        LEFT + length + 6,
        y + BAR - 4,
        PerformanceTables.twoDigits(millis));
  }

  private static void add(StringBuilder svg, String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
