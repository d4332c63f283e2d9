package dev.weir.node.store;

import dev.weir.node.store.layout.StorageFormat;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the store contract in format 2. The contract's ids lie on both sides of its start. */
@Tag("long")
final class Format2StoreIT implements StoreContract {

  private static final SettableClock WALL = CqlStores.wall();
  private static CqlStore store;

  private final StoreFixture subject = new StoreFixture(store, WALL, System::nanoTime);

  @BeforeAll
  static void open() {
    StorageFormat format = CqlStores.upgraded(WALL, Duration.ofDays(200).minusMillis(1));
    store = CqlStores.open(CqlStores.settings(), WALL, StoreEvents.NONE, format);
  }

  @AfterAll
  static void close() {
    store.close();
  }

  @Override
  public StoreFixture subject() {
    return subject;
  }

  @Override
  public int modelWrites() {
    return 300;
  }
}
