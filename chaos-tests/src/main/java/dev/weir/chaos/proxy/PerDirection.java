package dev.weir.chaos.proxy;

/** One value for each direction. */
record PerDirection<T>(T upstream, T downstream) {

  T of(Direction direction) {
    return switch (direction) {
      case UPSTREAM -> upstream;
      case DOWNSTREAM -> downstream;
    };
  }
}
