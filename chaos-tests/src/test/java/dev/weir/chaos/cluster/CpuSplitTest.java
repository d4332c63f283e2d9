package dev.weir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@EnabledIf("hasTwoCpus")
class CpuSplitTest {

  static boolean hasTwoCpus() {
    return Runtime.getRuntime().availableProcessors() > 1;
  }

  private static BigInteger cpusOf(Process process) {
    return CpuSplit.maskOf(process.pid()).orElseThrow();
  }

  @Test
  void groups_shareNoCpu_untilTheyAreReleased() throws IOException {
    Process one = new ProcessBuilder("cat").start();
    Process other = new ProcessBuilder("cat").start();
    try {
      BigInteger all = cpusOf(one);
      CpuSplit split = CpuSplit.ofOwnCpus().orElseThrow();

      split.separate(List.of(one.pid()), List.of(other.pid()));

      assertThat(cpusOf(one).bitCount()).isEqualTo(all.bitCount() / 2);
      assertThat(cpusOf(other)).isEqualTo(all.andNot(cpusOf(one)));

      split.release(List.of(one.pid(), other.pid()));

      assertThat(List.of(cpusOf(one), cpusOf(other))).containsOnly(all);
    } finally {
      one.destroy();
      other.destroy();
    }
  }
}
