package chat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.test.WeirServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;

@SpringBootTest
class ChatTest {
  @RegisterExtension @ServiceConnection static WeirServer weir = WeirServer.regions("eu", "us");

  @Test
  void chatWorksWithoutItsHomeRegion(@Autowired Chat chat) {
    weir.kill("eu");
    chat.post(42, 7, "hello");
    assertThat(chat.latest(42)).containsExactly("hello");
  }
}
