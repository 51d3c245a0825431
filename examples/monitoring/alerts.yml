# Alert rules of Prometheus for Rondo. server/docs/operating/troubleshooting.md says what to do about each.
# The nodes of a cluster are those with the same "job", and in Kubernetes the same "namespace". Any names will do.
groups:
  - name: rondo
    rules:
      # ---- clients are affected now ----
      - alert: RondoSlotsUnserved
        expr: max by (namespace, job) (rondo_cluster_slots_unserved) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} slots are not served"
          description: "Requests for their keys get CLUSTERDOWN. Start the nodes that have the data."
      - alert: RondoRaftGroupsWithoutLeader
        expr: max by (namespace, job) (rondo_raft_groups_without_leader) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} Raft groups have no leader"
          description: "A majority of their members must be there before their slots are served."
      - alert: RondoKeysQuarantined
        expr: max by (namespace, job) (rondo_keys_quarantined) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} keys are quarantined"
          description: "Commands on them get an error. Run rondo admin quarantine."
      - alert: RondoLastWritesMissing
        expr: increase(rondo_slots_taken_outdated_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has taken over slots without their last writes"
          description: "A primary was lost before its replicas had all changes."
      - alert: RondoDiskFails
        # A node stops if it can't sync its Raft log. RondoNodeDown reports that.
        expr: rondo_aof_failed == 1 or rondo_snapshot_failed == 1 or increase(rondo_raft_checkpoints_failed_total[5m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} can't write its data to disk"
          description: "The log of the node says why. Clients may get errors for writes."
      - alert: RondoDiskFull
        expr: rondo_raft_disk_full == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} has no room for its Raft log"
          description: "Make room. Writes are refused unless a majority of the nodes has some."
      - alert: RondoDiskTooSmall
        expr: >
          rondo_raft_disk_free_bytes + rondo_raft_disk_log_bytes + rondo_raft_disk_checkpoint_bytes
          < rondo_raft_disk_needed_bytes
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} is too small for its data"
          description: "rondo admin check says how much it needs."
      - alert: RondoThreadStalled
        expr: rondo_threads_stalled > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "A thread of {{ $labels.instance }} does not move"
          description: "The log of the node has its stack."

      # ---- the next failure would affect clients ----
      - alert: RondoNodeDown
        # A target that is down has no metrics. It is a node if it was one within a week, or if its job has only nodes.
        expr: >
          up == 0 and on (namespace, job, instance) last_over_time(rondo_info[1w])
          or
          up == 0 and on (namespace, job) rondo_info
          unless on (namespace, job) (up == 1 unless on (namespace, job, instance) rondo_info)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: RondoClusterSplit
        expr: min by (namespace, job) (rondo_cluster_nodes_reachable) < count by (namespace, job) (rondo_info)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "A node reaches only {{ $value }} nodes, though more answer Prometheus"
          description: "The network between the nodes may be split."
      - alert: RondoNotSafe
        expr: max by (namespace, job, risk) (rondo_cluster_risks{risk=~"unserved|node_loss|zone_loss|noreplicas"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The cluster can't lose a node or a zone: {{ $labels.risk }}"
          description: "rondo admin check says why."
      - alert: RondoNoRoomToHeal
        expr: max by (namespace, job, risk) (rondo_cluster_risks{risk=~"memory"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "After the loss of a node or a zone, new replicas would not fit"
          description: "Add a node, memory or disk space."
      - alert: RondoReplicationLag
        expr: rondo_replication_lag_seconds > 5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} is {{ $value }} s behind {{ $labels.instance }}"
          description: "This much of the latest writes could be lost with {{ $labels.instance }}."

      # ---- a limit is near ----
      - alert: RondoMemoryNearlyFull
        expr: rondo_memory_stored_bytes / rondo_memory_limit_bytes > 0.9 unless rondo_memory_is_cache == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit"
      - alert: RondoHeapNearlyFull
        # The least of ten minutes is what remains after garbage collections.
        expr: min_over_time(jvm_memory_used_bytes{area="heap"}[10m]) / jvm_memory_max_bytes{area="heap"} > 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "The node may pause, or refuse writes that need memory. Give the node more memory."
      - alert: RondoClientsRejected
        expr: increase(rondo_connections_rejected_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses connections"
          description: "See maxclients and protected-mode."
      - alert: RondoSlowDisk
        expr: >
          rate(rondo_aof_fsync_duration_seconds_sum[5m]) / (rate(rondo_aof_fsync_duration_seconds_count[5m]) > 0) > 0.1
          or
          rate(rondo_raft_fsync_duration_seconds_sum[5m]) / (rate(rondo_raft_fsync_duration_seconds_count[5m]) > 0) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value }} s to confirm a write"
      - alert: RondoLongPauses
        expr: sum by (namespace, job, instance) (rate(jvm_gc_collection_seconds_sum{gc!~".*(Cycles|Concurrent).*"}[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Garbage collections stop {{ $labels.instance }} for {{ $value | humanizePercentage }} of the time"
          description: "Give the node more memory, or use the collector that ./rondo chooses."
      - alert: RondoCertificateExpires
        # In its last two weeks. A certificate with a short life is not due until its last fifth.
        expr: >
          rondo_tls_certificate_expiry_timestamp_seconds - time()
          < clamp_max(rondo_tls_certificate_lifetime_seconds / 5, 14 * 86400)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.role }} certificate of {{ $labels.instance }} has {{ $value | humanizeDuration }} left"
          description: "Renew it, or the certificate of its authority."
      - alert: RondoBackupTooOld
        expr: >
          min by (namespace, job) (rondo_backup_age_seconds)
          > 1.5 * max by (namespace, job) (rondo_backup_interval_seconds > 0)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has missed a scheduled backup"
          description: "The log of the coordinator says why."
      - alert: RondoBackupTargetFails
        expr: rondo_backup_target_failed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can't use its backup-target"
          description: "The log of the node says why."
      - alert: RondoLargeMessagesLost
        expr: increase(rondo_raft_leaderships_blocked_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The heartbeats of {{ $labels.instance }} have reached other nodes, but its data has not"
          description: "Check the MTU, firewalls and proxies between the nodes."
      - alert: RondoReplicaRepaired
        expr: increase(rondo_raft_writes_not_replayed_total[1h]) + increase(rondo_raft_scrub_differences_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Keys of {{ $labels.instance }} have differed from those of its primary"
          description: "The node repairs them. Please report the errors in its log as a bug."
