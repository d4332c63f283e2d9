package dev.weir.node.store;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the store contract against a real database. */
final class CqlStoreIT implements StoreContract {

  private static final SettableClock WALL = CqlStores.wall();
  private static CqlStore store;

  private final StoreFixture subject = new StoreFixture(store, WALL, System::nanoTime);

  @BeforeAll
  static void open() {
    store = CqlStores.open(CqlStores.settings(), WALL, StoreEvents.NONE);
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
    return 500;
  }
}
