package dev.weir.node.region.failover.bridge;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.region.cluster.JGroupsStack;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.relay.RouteStatusListener;
import org.jgroups.protocols.relay.config.RelayConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JGroups channel of one region's nodes, connected to the other regions by RELAY3. A JGroups site
 * is a region.
 */
final class RelayedChannel implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(RelayedChannel.class);
  private static final String CLUSTER = "weir-bridge-";
  private static final String RELAY_CLUSTER = "weir-bridge";

  private final JChannel channel;
  private final MergingRelay relay;

  private RelayedChannel(JChannel channel, MergingRelay relay) {
    this.channel = channel;
    this.relay = relay;
  }

  /**
   * Joins the local region's channel. Blocks, for two seconds if no peer is up. The regions connect
   * later, in the background.
   *
   * @param received gets each message on JGroups' threads; must not block
   * @throws Exception if joining fails
   */
  static RelayedChannel connect(BridgeConfig config, NodeId node, Consumer<byte[]> received)
      throws Exception {
    MergingRelay relay = relay(config);
    JChannel channel = JGroupsStack.channel(config.regional(), List.of(relay));
    try {
      channel.setName(node.name());
      channel.setReceiver(new BytesReceiver(received));
      channel.connect(CLUSTER + config.localRegion());
      return new RelayedChannel(channel, relay);
    } catch (Exception e) {
      channel.close();
      throw e;
    }
  }

  static MergingRelay relay(BridgeConfig config) {
    MergingRelay relay = new MergingRelay();
    relay.site(config.localRegion().name());
    relay.asyncRelayCreation(true);
    relay.delaySitesDown(false);
    for (Region region : config.regions().keySet()) {
      RelayConfig.SiteConfig site = new RelayConfig.SiteConfig(region.name());
      site.addBridge(
          new RelayConfig.BridgeConfig(RELAY_CLUSTER) {
            @Override
            public JChannel createChannel() throws Exception {
              return JGroupsStack.channel(config.relay());
            }
          });
      relay.addSite(region.name(), site);
    }
    relay.setRouteStatusListener(new RouteLogger());
    return relay;
  }

  /**
   * Checks that the ports are free, because JGroups binds them later, in the background.
   *
   * @throws WeirException {@code PORT_TAKEN}
   */
  static void requirePorts(BridgeConfig config) {
    for (int port : config.ports()) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getByName(config.listen().host()), port));
      } catch (IOException e) {
        throw new WeirException(
            ErrorCode.PORT_TAKEN,
            "cannot listen at %s:%d for the bridge between regions (bridge.listen %s takes ports %s): %s"
                .formatted(
                    config.listen().host(), port, config.listen(), config.ports(), e.getMessage()),
            e);
      }
    }
  }

  /** Whether this node is the older one of the two site masters. */
  boolean isFirstSiteMaster() {
    return relay.isFirstSiteMaster();
  }

  /** Whether this node maintains a connection to the remote regions. */
  boolean isSiteMaster() {
    return relay.isSiteMaster();
  }

  /**
   * Sends to every node of the local region.
   *
   * @throws Exception if the channel is closed or closing
   */
  void sendToLocalRegion(byte[] bytes) throws Exception {
    channel.send(message(bytes).setFlag(Message.Flag.NO_RELAY));
  }

  /**
   * Sends to every node of every region.
   *
   * @throws Exception if the channel is closed or closing
   */
  void sendToAllRegions(byte[] bytes) throws Exception {
    channel.send(message(bytes));
  }

  /**
   * Bypasses ordering, repetition and flow control, because only the latest message counts. JGroups
   * would follow each reliable broadcast with another one, which repeats its sequence number.
   * Fragments stay reliable, because the receiver would keep those of an incomplete message.
   */
  private static Message message(byte[] bytes) {
    Message message = new BytesMessage(null, bytes).setFlag(Message.Flag.OOB);
    return bytes.length > JGroupsStack.FRAGMENT_BYTES
        ? message
        : message
            .setFlag(Message.Flag.NO_RELIABILITY, Message.Flag.NO_FC)
            .setFlag(Message.TransientFlag.DONT_BLOCK);
  }

  @Override
  public void close() {
    channel.close();
  }

  /** Passes each message's bytes to a consumer. */
  private record BytesReceiver(Consumer<byte[]> received) implements Receiver {

    @Override
    public void receive(Message message) {
      byte[] array = message.getArray();
      if (array == null) {
        return;
      }
      int offset = message.getOffset();
      received.accept(Arrays.copyOfRange(array, offset, offset + message.getLength()));
    }

    @Override
    public void viewAccepted(View view) {
      log.info("the bridge's view of this region: {}", view.getMembers());
    }
  }

  /** Logs the regions that JGroups reports as up or down. */
  private static final class RouteLogger implements RouteStatusListener {

    @Override
    public void sitesUp(String... sites) {
      log.info("the bridge reaches {}", String.join(", ", sites));
    }

    @Override
    public void sitesDown(String... sites) {
      log.info("the bridge does not reach {}", String.join(", ", sites));
    }
  }
}
