package dev.weir.node.foundation.eventloops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AdaptiveByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLoopsTest {
  @ParameterizedTest
  @CsvSource({"2, 512, 2", "64, 512, 16", "64, 2048, 64", "8, 16, 1"})
  void loops_areAsManyAsProcessorsAndDirectMemoryAllow(int processors, long mebibytes, int loops) {
    assertThat(EventLoops.countFor(processors, mebibytes << 20)).isEqualTo(loops);
  }

  /** Netty ignores an option that it does not know, so an upgrade could lift these limits. */
  @Test
  void shippedOptions_boundNettysFreeBuffers_onManyProcessors() throws IOException {
    Path options =
        Path.of(System.getProperty("weir.home"), "node/distribution/src/main/conf/jvm.options");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    Files.readAllLines(options).stream()
        .filter(line -> line.startsWith("-D"))
        .forEach(command::add);
    command.addAll(List.of("-Xmx512m", "-XX:ActiveProcessorCount=64", "-XX:+UseSerialGC"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "--sun-misc-unsafe-memory-access=allow"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Bursts.class.getName()));
    Process bursts = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(bursts.getInputStream().readAllBytes(), UTF_8);

    assertThat(output.lines().toList().getLast()).as(output).matches("\\d+");
    assertThat(Integer.parseInt(output.lines().toList().getLast())).isLessThan(256);
  }

  /** Each loop in turn takes and frees buffers of many sizes. Prints the MiB that Netty keeps. */
  static final class Bursts {
    public static void main(String[] arguments) {
      var allocator = (AdaptiveByteBufAllocator) ByteBufAllocator.DEFAULT;
      try (EventLoops loops = EventLoops.start("bursts")) {
        for (int loop = 0; loop < loops.count(); loop++) {
          for (int size = 512; size <= 16_384; size *= 2) {
            burst(loops.loop(loop), size, 4 << 20);
          }
        }
        burst(loops.loop(0), 1 << 20, 256 << 20);
        burst(loops.loop(0), 1 << 20, 16 << 20);
        System.out.println(allocator.usedDirectMemory() >> 20);
      }
    }

    private static void burst(EventLoop loop, int size, int bytes) {
      loop.submit(() ->
              Stream.generate(() -> ByteBufAllocator.DEFAULT.directBuffer(size))
                  .limit(bytes / size)
                  .toList()
                  .forEach(ByteBuf::release))
          .syncUninterruptibly();
    }
  }
}
