# The groups are those of alerts.yaml; a test keeps the two equal.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: fireweed
spec:
  groups:
    # The agent cannot say that it is gone.
    - name: fireweed-agent
      rules:
        - alert: FireweedAgentDown
          expr: up{job="fireweed"} == 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: "The agent on {{ $labels.instance }} does not answer"
            description: "Read journalctl -u fireweed-agent there."
        - alert: FireweedAgentAbsent
          expr: absent(up{job="fireweed"})
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Prometheus knows no agent"
            description: "The job fireweed has no target. Check its scrape configuration."
        - alert: FireweedClusterUnwatched
          expr: |
            group by (cluster) (max_over_time(fireweed_alarm{kind="behind"}[6h]))
              unless group by (cluster) (fireweed_alarm{kind="behind"})
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "No agent reports on {{ $labels.cluster }} any more"
            description: "Start its agents. If the cluster was given up, this ends after 6 hours."
        - alert: FireweedAgentRestarting
          expr: changes(process_start_time_seconds{job="fireweed"}[15m]) > 3
          labels: {severity: warning}
          annotations:
            summary: "The agent on {{ $labels.instance }} starts again and again"
            description: "Read journalctl -u fireweed-agent there."
        - alert: FireweedNotifyFailing
          # A dropped post is counted only once, perhaps before the first scrape.
          expr: |
            increase(fireweed_notify_failures_total[15m]) > 0
              or (fireweed_notify_failures_total > 0 and time() - process_start_time_seconds < 900)
          labels: {severity: warning}
          annotations:
            summary: "The agent on {{ $labels.instance }} has failed to call its webhook or heartbeat"
            description: "Read journalctl -u fireweed-agent there."

    # Alarms about one agent.
    - name: fireweed-machine
      rules:
        - alert: FireweedBehind
          expr: fireweed_alarm{kind="behind"} == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "The backup of {{ $labels.cluster }} in {{ $labels.repository }} on {{ $labels.instance }} is behind"
            description: "New writes may not be stored. Read journalctl -u fireweed-agent there."
        - alert: FireweedFailing
          expr: fireweed_alarm{kind="failing"} == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: "Backups of {{ $labels.cluster }} in {{ $labels.repository }} on {{ $labels.instance }} fail"
            description: "fireweed status says more, and gives the next command."
        - alert: FireweedSpooling
          expr: fireweed_alarm{kind="spool"} == 1
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: "Backups of {{ $labels.cluster }} in {{ $labels.repository }} on {{ $labels.instance }} wait for the store"
            description: "They are only on that machine until the store is back."
        - alert: FireweedSpoolAside
          expr: fireweed_alarm{kind="spool_aside"} == 1
          labels: {severity: warning}
          annotations:
            summary: "The spool of {{ $labels.cluster }} in {{ $labels.repository }} on {{ $labels.instance }} holds writes that a recovery left out"
            description: "fireweed status says more, and gives the next command."
        - alert: FireweedMemberWaiting
          expr: fireweed_alarm{kind="member"} == 1
          labels: {severity: critical}
          annotations:
            summary: "The member of {{ $labels.cluster }} on {{ $labels.instance }} needs an operator"
            description: "fireweed status says more, and gives the next command."
        - alert: FireweedSettingsRefused
          expr: fireweed_alarm{kind="settings"} == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The agent on {{ $labels.instance }} cannot use all of its configuration"
            description: "After a change, it goes on with the old settings until its next start. fireweed status says more, and gives the next command."
        - alert: FireweedCertificateExpiring
          expr: max by (cluster, instance) (fireweed_etcd_warning{kind="certificate"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A certificate of {{ $labels.cluster }} on {{ $labels.instance }} expires soon, or cannot be used"
            description: "fireweed status on that machine names the file. Open connections go on, but a restart or a recovery would fail."

    # Every agent of a cluster sees these, so each alerts once.
    - name: fireweed-cluster
      rules:
        - alert: FireweedContradiction
          expr: max by (cluster, repository) (fireweed_alarm{kind="contradiction"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "The histories of {{ $labels.cluster }} in {{ $labels.repository }} contradict each other"
            description: "Follow the page Two histories of the manual."
        - alert: FireweedWrongCluster
          expr: max by (cluster, repository) (fireweed_alarm{kind="cluster"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.cluster }} is split, or is not the cluster in {{ $labels.repository }}"
            description: "fireweed status says more, and gives the next command."
        - alert: FireweedMembersDiffer
          expr: max by (cluster) (fireweed_alarm{kind="members_differ"}) == 1
          labels: {severity: critical}
          annotations:
            summary: "A member of {{ $labels.cluster }} holds other data than the rest"
            description: "fireweed status names the member and the keys. Replace that member."
        - alert: FireweedRepository
          expr: max by (cluster, repository) (fireweed_alarm{kind="repository"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The backups of {{ $labels.cluster }} in {{ $labels.repository }} cannot be read, or have a fault"
            description: "fireweed status says more, and gives the next command."
        - alert: FireweedHole
          expr: max by (cluster, repository) (fireweed_alarm{kind="hole"}) == 1
          labels: {severity: warning}
          annotations:
            summary: "The backups of {{ $labels.cluster }} in {{ $labels.repository }} have a new hole"
            description: "etcd compacted revisions before they were saved. fireweed points lists them."
        - alert: FireweedDrillFailed
          expr: max by (cluster, repository) (fireweed_alarm{kind="drill_failed"}) == 1
          labels: {severity: critical}
          annotations:
            summary: "The last drill of {{ $labels.cluster }} in {{ $labels.repository }} failed"
            description: "Read journalctl -u fireweed-agent on the machine that fireweed status names."
        - alert: FireweedDrillOverdue
          expr: max by (cluster, repository) (fireweed_alarm{kind="drill_overdue"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The drill of {{ $labels.cluster }} in {{ $labels.repository }} is overdue"
            description: "Start the agent that drills."
        - alert: FireweedStandby
          expr: max by (cluster, repository) (fireweed_alarm{kind="standby"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The standby of {{ $labels.cluster }} does not follow {{ $labels.repository }}"
            description: "Read journalctl -u fireweed-agent on its machine. A recovery works without it, but takes longer."
        - alert: FireweedCopyBehind
          expr: max by (repository) (fireweed_alarm{kind="copy"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The copy in {{ $labels.repository }} does not follow its source"
            description: "Read journalctl -u fireweed-agent on the machine that copies."
        - alert: FireweedCopySourceChanged
          expr: max by (repository) (fireweed_alarm{kind="copy_source"}) == 1
          labels: {severity: critical}
          annotations:
            summary: "The source of the copy in {{ $labels.repository }} has lost or changed backups"
            description: "Run fireweed status on the machine that copies. The copy has kept its files."
        - alert: FireweedCopyLargeExpiry
          expr: max by (cluster, repository) (fireweed_etcd_warning{kind="copy_expiry"}) == 1
          labels: {severity: warning}
          annotations:
            summary: "Most backups of {{ $labels.cluster }} have expired in one day, and the copy will follow"
            description: "fireweed status on the machine that copies gives the day, and the command that brings them back."
        - alert: FireweedSecretsUnreadable
          expr: max by (cluster) (fireweed_etcd_warning{kind="secrets"}) == 1
          labels: {severity: warning}
          annotations:
            summary: "No saved key decrypts some Secrets of {{ $labels.cluster }}"
            description: "The last drill has found that. fireweed status names the key, and says how to save it."
        - alert: FireweedDeleteBurst
          expr: max by (cluster) (increase(fireweed_delete_bursts_total[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: "Many keys of {{ $labels.cluster }} were deleted at once"
            description: "The revision before that is pinned. fireweed points lists the pin."
        - alert: FireweedQuotaNearlyFull
          expr: max by (cluster) (fireweed_db_size_bytes / fireweed_db_quota_bytes) >= 0.8
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A db of {{ $labels.cluster }} has reached {{ $value | humanizePercentage }} of its quota"
            description: "At the quota, etcd refuses new writes. fireweed status gives the command that makes room."
        - alert: FireweedEtcdNoSpace
          expr: max by (cluster) (fireweed_etcd_warning{kind="nospace"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.cluster }} refuses new writes: its alarm NOSPACE is raised"
            description: "fireweed status gives the commands that make room and disarm the alarm."
        - alert: FireweedEtcdCorrupt
          expr: max by (cluster) (fireweed_etcd_warning{kind="corrupt"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.cluster }} refuses new writes: its alarm CORRUPT is raised"
            description: "Replace the member whose hash differs, and then disarm the alarm. fireweed status gives the commands."
        - alert: FireweedQuotaForecast
          expr: max by (cluster) (fireweed_etcd_warning{kind="quota_forecast"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A db of {{ $labels.cluster }} will reach its quota within 30 days"
            description: "fireweed status says when, and fireweed usage shows what fills the db."
        - alert: FireweedMaintenanceBlocked
          expr: max by (cluster) (fireweed_etcd_warning{kind="maintenance"}) == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The maintenance of {{ $labels.cluster }} is blocked"
            description: "fireweed status on the machines of the members says what it waits for."
