# Settings for every member of the embedded database: small and quick to start. One "key: value" per line;
# DatabaseTuning can override each.

# The rack and data center come from cassandra-rackdc.properties. The dynamic snitch is off, because it
# would reorder replicas during a drill.
endpoint_snitch: GossipingPropertyFileSnitch
dynamic_snitch: false

# Tokens are fixed, so a joining member streams nothing.
auto_bootstrap: false

# A write is acknowledged after its sync. In the default mode (periodic), a killed process loses up to 100
# ms of acknowledged writes, because the replay marker is set only that often. Concurrent writes share one
# sync, so concurrent_writes is high.
commitlog_sync: batch
commitlog_segment_size: 8MiB
commitlog_total_space: 64MiB
disk_optimization_strategy: ssd
disk_failure_policy: stop

memtable_heap_space: 64MiB
memtable_offheap_space: 64MiB
memtable_allocation_type: heap_buffers
memtable_flush_writers: 1
key_cache_size: 8MiB
row_cache_size: 0MiB
counter_cache_size: 0MiB
networking_cache_size: 16MiB
file_cache_enabled: true
file_cache_size: 32MiB

concurrent_reads: 16
concurrent_writes: 64
concurrent_counter_writes: 2
concurrent_materialized_view_writes: 1
concurrent_compactors: 1
native_transport_max_threads: 128

# A dropped keyspace is gone at once; hints reach the disk, and so survive a kill, within a second.
auto_snapshot: false
snapshot_before_compaction: false
incremental_backups: false
hinted_handoff_enabled: true
hints_flush_period: 1000ms
hinted_handoff_throttle: 10240KiB
max_hints_delivery_threads: 2

start_native_transport: true
authenticator: AllowAllAuthenticator
authorizer: AllowAllAuthorizer
cdc_enabled: false
