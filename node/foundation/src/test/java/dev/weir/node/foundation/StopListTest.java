package dev.weir.node.foundation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StopListTest {

  @Test
  void parts_stopInReverseAndOnce_althoughOneFails() {
    List<String> stopped = new ArrayList<>();
    StopList started = new StopList();
    started.add(() -> stopped.add("store"));
    started.add(() -> {
      throw new IOException("broken");
    });
    started.add(() -> stopped.add("server"));

    started.close();
    started.close();

    assertThat(stopped).containsExactly("server", "store");
  }
}
