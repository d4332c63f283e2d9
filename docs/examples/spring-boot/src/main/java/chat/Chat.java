package chat;

import dev.weir.client.WeirClient;
import dev.weir.messages.Message;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication(proxyBeanMethods = false)
@RestController
public record Chat(WeirClient weir) {
  public static void main(String[] args) {
    SpringApplication.run(Chat.class, args);
  }

  @PostMapping("/channels/{id}")
  void post(@PathVariable long id, @RequestParam long author, @RequestParam String text) {
    weir.channel(id).append(author, text);
  }

  @GetMapping("/channels/{id}")
  List<String> latest(@PathVariable long id) {
    return weir.channel(id).latest(50).messages().stream().map(Message::content).toList();
  }
}
