package dev.weir.test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests the mistakes that are refused before anything starts. */
final class WeirServerTest {
  private final WeirServer weir = WeirServer.regions("eu", "us");

  @Test
  void invalidRegions_areRefused() {
    assertThatThrownBy(WeirServer::regions).hasMessageContaining("1 to 8");
    assertThatThrownBy(() -> WeirServer.regions("abcdefghi".split("")))
        .hasMessageContaining("1 to 8");
    assertThatThrownBy(() -> WeirServer.regions("eu", "eu")).hasMessageContaining("distinct");
    assertThatThrownBy(() -> WeirServer.regions("EU")).hasMessageContaining("lower-case");
  }

  @Test
  void unknownRegion_listsTheKnownOnes() {
    assertThatThrownBy(() -> weir.client("ap")).hasMessageContainingAll("'ap'", "[eu, us]");
    assertThatThrownBy(() -> weir.kill("ap")).hasMessageContainingAll("'ap'", "[eu, us]");
  }

  @Test
  void cqlInMemory_saysWhatToCall() {
    assertThatThrownBy(() -> weir.cql("eu")).hasMessageContaining(".withCassandra()");
  }

  @Test
  void settingThatWiresTheNodes_isRefused() {
    assertThatThrownBy(() -> weir.withSetting("region", "ap")).hasMessageContaining("'region'");
  }
}
