package dev.weir.test.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Stream;

/**
 * The child's end of the pipes to a {@link ChildJvm}.
 *
 * <p>A request is a line of URL-encoded words. Its reply is a line with {@link #REPLY} and the
 * encoded error, which is empty on success. Any other line of output is a log line.
 */
public final class ParentPipe {
  static final String REPLY = "weir-reply:";

  private final BufferedReader requests =
      new BufferedReader(new InputStreamReader(System.in, UTF_8));

  /** Sends all output through one stream, so that log lines never split a reply. */
  public ParentPipe() {
    System.setErr(System.out);
  }

  /** Blocks for the next request's words. Returns none when the parent has exited. */
  public List<String> next() throws IOException {
    String line = requests.readLine();
    return line == null
        ? List.of()
        : Stream.of(line.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
  }

  /** Replies that the request succeeded. */
  public void done() {
    System.out.println(REPLY);
  }

  /** Replies that the request failed. */
  public void failed(Throwable cause) {
    System.out.println(REPLY + URLEncoder.encode(cause.toString(), UTF_8));
  }
}
