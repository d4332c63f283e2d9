package dev.weir.node;

import dev.weir.node.admin.RequestMetrics;
import dev.weir.node.admission.AdmissionMetrics;
import dev.weir.node.auth.TlsMetrics;
import dev.weir.node.bridge.BridgeMetrics;
import dev.weir.node.coalesce.FlightMetrics;
import dev.weir.node.cql.CqlMetrics;
import dev.weir.node.failover.FailoverMetrics;
import dev.weir.node.ids.LeaseMetrics;
import dev.weir.node.metrics.MetricGroup;
import dev.weir.node.ownership.OwnershipMetrics;
import dev.weir.node.route.RoutingMetrics;
import dev.weir.node.server.ServerMetrics;
import dev.weir.node.store.StoreMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.util.List;

/** Lists the components' metrics, and registers those of the JVM and the process. */
final class ExportedMetrics {

  /** Every component's metrics, in the order of the reference page. */
  static final List<MetricGroup> GROUPS =
      List.of(
          RequestMetrics.METRICS,
          ServerMetrics.METRICS,
          FlightMetrics.METRICS,
          CqlMetrics.METRICS,
          RoutingMetrics.METRICS,
          FailoverMetrics.METRICS,
          AdmissionMetrics.METRICS,
          StoreMetrics.METRICS,
          OwnershipMetrics.METRICS,
          BridgeMetrics.METRICS,
          LeaseMetrics.METRICS,
          TlsMetrics.METRICS);

  private ExportedMetrics() {}

  /** Close the result to remove its listener from the garbage collector. */
  static AutoCloseable registerJvm(MeterRegistry registry) {
    JvmGcMetrics gc = new JvmGcMetrics();
    List<MeterBinder> binders =
        List.of(
            gc,
            new ClassLoaderMetrics(),
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new FileDescriptorMetrics(),
            new ProcessorMetrics(),
            new UptimeMetrics());
    binders.forEach(binder -> binder.bindTo(registry));
    return gc;
  }
}
