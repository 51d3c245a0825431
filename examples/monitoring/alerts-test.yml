# Tests of the alert rules: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
tests:
  - name: a node that is down is found under any job name, and other targets are not
    interval: 1m
    input_series:
      # A job with only nodes. The second one has never answered.
      - {series: 'up{job="shop", instance="a"}', values: 1x20}
      - {series: 'rondo_info{job="shop", instance="a"}', values: 1x20}
      - {series: 'up{job="shop", instance="b"}', values: 0x20}
      # A cluster whose nodes are all down.
      - {series: 'up{job="queue", instance="c"}', values: 1 1 0x18}
      - {series: 'rondo_info{job="queue", instance="c"}', values: 1 1 stale}
      # A job with a node and two other programs.
      - {series: 'up{job="pods", instance="d"}', values: 1x20}
      - {series: 'rondo_info{job="pods", instance="d"}', values: 1x20}
      - {series: 'rondo_cluster_nodes_reachable{job="pods", instance="d"}', values: 1x20}
      - {series: 'up{job="pods", instance="web-1"}', values: 1x20}
      - {series: 'up{job="pods", instance="web-2"}', values: 0x20}
      - {series: 'up{job="postgres", instance="e"}', values: 0x20}
    alert_rule_test:
      - alertname: RondoNodeDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, instance: b}
            exp_annotations: {summary: b does not answer}
          - exp_labels: {severity: warning, job: queue, instance: c}
            exp_annotations: {summary: c does not answer}
      - {alertname: RondoClusterSplit, eval_time: 20m}

  - name: releases with one name in two namespaces are two clusters
    interval: 1m
    input_series:
      - {series: 'rondo_info{namespace="test", job="shop", instance="a"}', values: 1x5}
      - {series: 'rondo_cluster_nodes_reachable{namespace="test", job="shop", instance="a"}', values: 1x5}
      - {series: 'rondo_info{namespace="live", job="shop", instance="b"}', values: 1x5}
      - {series: 'rondo_cluster_nodes_reachable{namespace="live", job="shop", instance="b"}', values: 1x5}
      - {series: 'rondo_info{namespace="live", job="shop", instance="c"}', values: 1x5}
      - {series: 'rondo_cluster_nodes_reachable{namespace="live", job="shop", instance="c"}', values: 1x5}
    alert_rule_test:
      - alertname: RondoClusterSplit
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: live, job: shop}
            exp_annotations:
              summary: A node reaches only 1 nodes, though more answer Prometheus
              description: The network between the nodes may be split.

  - name: a certificate is due in its last two weeks, or in the last fifth of a short life
    interval: 1m
    input_series:
      # The clock begins at 0. Of a year, 10 and 20 days are left after 10 minutes; of a day, 2 and 8 hours.
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{instance="a", role="server"}', values: 864600x10}
      - {series: 'rondo_tls_certificate_lifetime_seconds{instance="a", role="server"}', values: 31536000x10}
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{instance="b", role="server"}', values: 1728600x10}
      - {series: 'rondo_tls_certificate_lifetime_seconds{instance="b", role="server"}', values: 31536000x10}
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{instance="c", role="client"}', values: 7800x10}
      - {series: 'rondo_tls_certificate_lifetime_seconds{instance="c", role="client"}', values: 86400x10}
      - {series: 'rondo_tls_certificate_expiry_timestamp_seconds{instance="d", role="server"}', values: 29400x10}
      - {series: 'rondo_tls_certificate_lifetime_seconds{instance="d", role="server"}', values: 86400x10}
    alert_rule_test:
      - alertname: RondoCertificateExpires
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, role: server}
            exp_annotations:
              summary: The server certificate of a has 10d 0h 0m 0s left
              description: Renew it, or the certificate of its authority.
          - exp_labels: {severity: warning, instance: c, role: client}
            exp_annotations:
              summary: The client certificate of c has 2h 0m 0s left
              description: Renew it, or the certificate of its authority.

  - name: a target that fails is reported before a backup is missed
    interval: 1m
    input_series:
      - {series: 'rondo_backup_target_failed{job="shop", instance="a"}', values: 1x70}
      - {series: 'rondo_backup_target_failed{job="shop", instance="b"}', values: 1 0x69}
      - {series: 'rondo_backup_age_seconds{job="shop", instance="a"}', values: 3600+60x70}
      - {series: 'rondo_backup_interval_seconds{job="shop", instance="a"}', values: 3600x70}
    alert_rule_test:
      - alertname: RondoBackupTargetFails
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, instance: a}
            exp_annotations: {summary: a can't use its backup-target, description: The log of the node says why.}
      - {alertname: RondoBackupTooOld, eval_time: 6m}
      - alertname: RondoBackupTooOld
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop}
            exp_annotations:
              summary: shop has missed a scheduled backup
              description: The log of the coordinator says why.
