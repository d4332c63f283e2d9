package dev.weir.node.cli.command;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Standard output in UTF-8. Unlike a plain {@link PrintStream}, it distinguishes a closed pipe,
 * which is normal, from an error such as a full disk.
 */
public final class StandardOutput extends PrintStream {

  private static final int BUFFER = 64 * 1024;
  private static final Path STANDARD_OUTPUT = Path.of("/dev/fd/1");
  private static final int KIND_OF_FILE = 0170000;
  private static final int PIPE = 0010000;
  private static final int SOCKET = 0140000;

  /** Records the first failure, which {@link PrintStream} would swallow. */
  private static final class Sink extends OutputStream {

    private final OutputStream target;
    private volatile @Nullable IOException failure;

    Sink(OutputStream target) {
      this.target = target;
    }

    @Override
    public void write(int single) throws IOException {
      write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      try {
        target.write(bytes, from, length);
      } catch (IOException e) {
        failure = failure == null ? e : failure;
        throw e;
      }
    }
  }

  private final Sink sink;
  private final BooleanSupplier isPipe;

  /**
   * Writes to {@code target}.
   *
   * @param isPipe whether a failure means that the reader has closed the stream
   */
  public StandardOutput(OutputStream target, BooleanSupplier isPipe) {
    this(new Sink(target), isPipe);
  }

  private StandardOutput(Sink sink, BooleanSupplier isPipe) {
    super(new BufferedOutputStream(sink, BUFFER), false, StandardCharsets.UTF_8);
    this.sink = sink;
    this.isPipe = isPipe;
  }

  static StandardOutput ofProcess() {
    return new StandardOutput(
        new FileOutputStream(FileDescriptor.out), StandardOutput::isStandardOutputAPipe);
  }

  private static boolean isStandardOutputAPipe() {
    try {
      int kind = (int) Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & KIND_OF_FILE;
      return kind == PIPE || kind == SOCKET;
    } catch (IOException | UnsupportedOperationException _) {
      return true;
    }
  }

  /**
   * Flushes the stream.
   *
   * @throws Output.Closed if the reader has closed it
   * @throws WeirException {@code FILE_UNREADABLE} if a write failed
   */
  void flushOrThrow() {
    if (!checkError()) {
      return;
    }
    IOException failure = sink.failure;
    if (failure == null || isPipe.getAsBoolean()) {
      throw new Output.Closed();
    }
    throw new WeirException(
        ErrorCode.FILE_UNREADABLE,
        "cannot write to standard output: " + failure.getMessage(),
        failure);
  }
}
