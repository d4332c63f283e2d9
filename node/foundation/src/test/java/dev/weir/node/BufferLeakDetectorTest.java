package dev.weir.node;

import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;

/** The leak detector finds a deliberate leak. */
class BufferLeakDetectorTest {

  @Test
  void buffer_thatIsLost_isFound() {
    lose();
    await()
        .until(() -> {
          BufferLeakDetector.search();
          return BufferLeakDetector.forget(
              records -> records.contains("BufferLeakDetectorTest.lose"));
        });
  }

  private static void lose() {
    var unused = ByteBufAllocator.DEFAULT.directBuffer(1);
  }
}
