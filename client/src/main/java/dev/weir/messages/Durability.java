package dev.weir.messages;

import java.util.Arrays;
import java.util.Optional;

/** Where a write must be stored before it is acknowledged. */
public enum Durability {
  /**
   * A quorum in one region. If that region is lost permanently, its unreplicated writes are lost
   * too.
   */
  REGION(1),
  /**
   * A quorum in every region that an operator has not declared lost. Writes fail while such a
   * region is unreachable.
   */
  EVERY_REGION(2);

  private final int number;

  Durability(int number) {
    this.number = number;
  }

  /** The wire value. */
  public int number() {
    return number;
  }

  /** The durability with this number, if this version knows it. */
  public static Optional<Durability> of(int number) {
    return Arrays.stream(values()).filter(each -> each.number == number).findFirst();
  }
}
