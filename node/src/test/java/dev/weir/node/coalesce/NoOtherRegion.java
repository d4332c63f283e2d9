package dev.weir.node.coalesce;

/** Never allows a read of all regions. */
final class NoOtherRegion implements Everywhere {

  @Override
  public boolean mayBeAsked() {
    return false;
  }

  @Override
  public boolean areLeft() {
    return true;
  }

  @Override
  public void answered(long nanos) {
    throw new AssertionError("nobody was asked");
  }

  @Override
  public void failed(long nanos) {
    throw new AssertionError("nobody was asked");
  }
}
