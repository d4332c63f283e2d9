package dev.weir.chaos.drill;

/** Thrown to abort a drill. */
final class Aborted extends Exception {

  Aborted(String why) {
    super(why);
  }
}
