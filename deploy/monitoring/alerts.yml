# Alerts for Prometheus. Each cluster needs a scrape job of its own: the rules compare the nodes of one job.
# The annotation "manual" is a path in the distribution, usually /opt/muster.
#
# The series of a node end when Prometheus does not reach it. A rule about something that can also end the node therefore
# reads the last known value with last_over_time or max_over_time.
groups:
  - name: muster
    rules:
      # A cluster is known for a week after its last answer. The second part is for a cluster that never answered.
      - alert: MusterDown
        expr: >-
          group by (job) (last_over_time(muster_build_info[1w])) unless group by (job) (muster_build_info)
          or absent(last_over_time(muster_build_info[1w]))
        for: 1m
        labels: {severity: critical}
        annotations:
          manual: docs/operating/troubleshooting.md#runbook
          summary: "Prometheus reaches no node of {{ with $labels.job }}{{ . }}{{ else }}Muster{{ end }}."
          description: >-
            Run 'muster status' on a host of the cluster. If no node answers, start the nodes; their logs say why they ended. If
            they answer, check the address, the certificates and the network between Prometheus and the HTTP ports. If the
            cluster was removed, silence this alert for a week.

      - alert: MusterNoLeader
        expr: max by (job) (muster_raft_has_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          manual: docs/operating/troubleshooting.md#runbook
          summary: "{{ $labels.job }} has no leader and accepts no writes."
          description: >-
            Start the missing nodes. Without a majority, nodes answer local reads only. If all nodes run, 'muster status' says
            what they wait for.

      - alert: MusterNotAllMembersReady
        expr: sum by (job) (muster_ready) < max by (job) (muster_members)
        for: 3m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#status
          summary: "Only {{ $value }} members of {{ $labels.job }} serve."
          description: "'muster status' shows which members are missing, and why."

      - alert: MusterManyLeaderChanges
        expr: max by (job) (increase(muster_raft_leader_changes_total[15m])) > 3
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#broken-links
          summary: "{{ $labels.job }} often elects another leader."
          description: Check the network between the nodes, their disks and their CPU. 'muster failovers' lists the elections.

      - alert: MusterSlowFsync
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(muster_raft_fsync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#grey-nodes
          summary: "The disk of {{ $labels.instance }} ({{ $labels.job }}) needs {{ $value | humanizeDuration }} for an fsync."
          description: >-
            Each write waits for the disks of a majority. Look for other programs that write to this disk, or move the data
            directory to a faster one.

      - alert: MusterNodeDegraded
        expr: muster_degraded == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#grey-nodes
          summary: "{{ $labels.instance }} ({{ $labels.job }}) runs, but its disk, its client port or its links do not work."
          description: "'muster status' names the cause. Clients use the other nodes. Check the disk, the load and the network of the host."

      - alert: MusterCommitsStalled
        # Each new leader counts from 0, so the last 30 s of all nodes count.
        expr: max by (job) (muster_raft_commit_wait_seconds > 5 or max_over_time(muster_raft_commit_wait_seconds[30s]) > 5)
        for: 1m
        labels: {severity: critical}
        annotations:
          manual: docs/operating/network.md#find-the-fault
          summary: "The leader of {{ $labels.job }} commits nothing, so writes fail."
          description: "'muster status' names the likely cause. Start missing nodes, and check the disks and the links of the followers."

      - alert: MusterLinkFault
        expr: muster_link_fault == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/network.md#find-the-fault
          summary: "The link from {{ $labels.instance }} ({{ $labels.job }}) to node {{ $labels.peer }} drops some traffic: {{ $labels.traffic }}."
          description: >-
            The likely cause is a firewall for client_port and raft_port, and a wrong MTU for large_packets and log_entries.
            'muster status' names the addresses.

      # The node with the other state ends within seconds.
      - alert: MusterStatesDiffer
        expr: max_over_time(muster_state_differing_members[1h]) > 0
        labels: {severity: critical}
        annotations:
          manual: docs/operating/troubleshooting.md#nodes-that-rejoin-without-data
          summary: "{{ $labels.instance }} ({{ $labels.job }}) has another registry than {{ $value }} of the other members."
          description: >-
            A node has bad memory, a bad disk or a defect. The node that differs from the majority ends, and joins with an empty
            disk when it is started again.

      # A node ends when its disk is full.
      - alert: MusterDiskAlmostFull
        expr: last_over_time(muster_disk_free_bytes[1h]) < 2 * last_over_time(muster_disk_reserve_bytes[1h])
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#full-disks
          summary: "{{ $labels.instance }} ({{ $labels.job }}) has {{ $value | humanize1024 }}B of free disk space left."
          description: >-
            Delete other files on the disk of the data directory, or enlarge it. Below the setting disk.reserve, the node refuses
            writes.

      # All nodes have the same data, so a cluster has one alert.
      - alert: MusterQuotaAlmostFull
        expr: max by (job) (muster_quota_used_bytes / (muster_quota_bytes > 0)) >= 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/memory.md#when-the-quota-is-full
          summary: "The memory quota of {{ $labels.job }} is {{ $value | humanizePercentage }} full."
          description: >-
            Growth beyond the quota is refused. 'muster quota get' names the largest services. Remove what is not needed, or
            restart all nodes with a larger MUSTER_HEAP.

      - alert: MusterNamespaceQuotaAlmostFull
        expr: max by (job) (muster_namespace_quota_used_ratio) >= 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/sharing.md#quotas-of-namespaces
          summary: "The quota of a namespace of {{ $labels.job }} is {{ $value | humanizePercentage }} full."
          description: >-
            Growth beyond the quota is refused. 'muster quota get --by namespace' names the namespace. Remove what is not needed, or
            raise its quota with 'muster quota set-namespace'.

      - alert: MusterHeapAlmostFull
        expr: muster_heap_used_bytes / (muster_heap_bytes > 0) >= 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/memory.md#sizing
          summary: "The heap of {{ $labels.instance }} ({{ $labels.job }}) is {{ $value | humanizePercentage }} full."
          description: Restart the node with a larger MUSTER_HEAP. 'muster quota get' names the largest services.

      - alert: MusterMemoryRefusals
        expr: sum without (use) (rate(muster_memory_refusals_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/memory.md#clients-and-answers
          summary: "{{ $labels.instance }} ({{ $labels.job }}) keeps refusing calls for lack of memory."
          description: muster_memory_budget_used_bytes shows what takes the memory. Restart the node with a larger MUSTER_HEAP.

      - alert: MusterMemoryBreakerOpened
        expr: muster_memory_breaker_open == 1 or increase(muster_memory_breaker_trips_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          manual: docs/operating/memory.md#the-circuit-breaker
          summary: "{{ $labels.instance }} ({{ $labels.job }}) has nearly run out of memory."
          description: Its circuit breaker has refused large reads and ended waiting calls. Restart the node with a larger MUSTER_HEAP.

      - alert: MusterSnapshotsFail
        expr: increase(muster_snapshot_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#doctor
          summary: "{{ $labels.instance }} ({{ $labels.job }}) cannot write snapshots, so its log grows."
          description: The log of the node names the cause. Check the free space and the permissions of the data directory.

      # Prometheus does not reach a node with an expired certificate.
      - alert: MusterCertificateExpires
        expr: (last_over_time(muster_tls_certificate_expiry_timestamp_seconds[1d]) > 0) < time() + 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/certificates.md
          summary: >-
            The TLS certificate ({{ $labels.use }}) of {{ $labels.instance }} ({{ $labels.job }}) is valid until
            {{ $value | humanizeTimestamp }}.
          description: >-
            'hosts.sh renew' or 'muster tls renew' issues new certificates. Nodes use replaced files without a restart.

      # /metrics/services names the clients. Without that page, a cluster has one alert from /metrics, which is public and names none.
      # If you rotate credentials that last between 3 and 30 days, lower the 30 days.
      - alert: MusterClientCredentialExpires
        expr: >-
          (min by (job, kind, client) (muster_client_valid_until_timestamp_seconds)
          or on (job, kind) min by (job, kind) (muster_client_credential_expiry_timestamp_seconds > 0)) < time() + 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#credentials-of-clients
          summary: "The {{ $labels.kind }} of {{ or $labels.client `a client` }} of {{ $labels.job }} is valid until {{ $value | humanizeTimestamp }}."
          description: "'muster doctor', with the credentials of an operator, names each such client, its address and the remedy."

      # The first part follows the interval of 'muster backup run'. The second part expects daily backups if you save them in
      # another way. For others, change 26 hours to a little more than the time between two of yours, and 2d to twice that time.
      - alert: MusterBackupTooOld
        expr: >-
          time() - (max by (job) (muster_backup_due_timestamp_seconds) > 0) > 3600
          or (
            time() - max by (job) (max_over_time(muster_backup_last_success_timestamp_seconds[2d])) > 26 * 3600
            unless max by (job) (muster_backup_due_timestamp_seconds) > 0
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          manual: docs/operating/backup.md#regular-backups
          summary: "{{ $labels.job }} has no recent backup."
          description: >-
            'muster status' shows the regular backups and their problems. If it shows none, 'muster backup schedule' sets them up.

      - alert: MusterBackupFails
        expr: max by (job) (muster_backups{state="failing"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/backup.md#regular-backups
          summary: "{{ $labels.job }} has a problem with its regular backups."
          description: >-
            'muster status' names the host, the directory and the problem, and when the last good backup was saved. Correct the cause:
            the next attempt follows within 10 minutes. Until then, no old backup is deleted.

      # A directory is known for a week after its process has ended.
      - alert: MusterBackupLost
        expr: >-
          max by (job) (sum by (job, instance) (muster_backups))
          < max by (job) (max_over_time(sum by (job, instance) (muster_backups)[1w:10m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/backup.md#regular-backups
          summary: "{{ $labels.job }} has lost a process that saves regular backups, {{ $value }} are left."
          description: >-
            Nobody saves backups to a directory any more. 'muster events ls --namespace muster --service backup' names the host. On
            its host, 'muster keeper ps' and 'muster keeper logs backup' show why. If the backups were moved or given up, silence this
            alert for a week.

      - alert: MusterFollowedBackupLags
        expr: max by (job) (muster_followed_backups{state=~"stale|ended"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/standby.md#prepare
          summary: "{{ $labels.job }} has a followed backup that has ended or stays behind."
          description: >-
            A standby site would lose all newer changes. 'muster status' names the host and the directory, and the command that forgets a
            directory that was given up. On that host, 'muster keeper ps' and 'muster keeper logs' show the cause.

      # A keeper is known for a week after it was lost. One whose host is in maintenance is not missed until that ends.
      - alert: MusterKeeperLost
        expr: >-
          max by (job) (muster_keepers) < max by (job) (max_over_time(muster_keepers[1w]))
          unless max by (job) (muster_keepers + muster_maintenance_absent_keepers) >= max by (job) (max_over_time(muster_keepers[1w]))
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/keeper.md#lost-keepers
          summary: "{{ $labels.job }} has lost the keeper of a host, {{ $value }} keepers are left."
          description: >-
            'muster events ls --type keeper-lost' names the host. Its processes may still run, but they are not listed, and nothing
            restarts them. Start the keeper there. If the host was removed, silence this alert for a week.

      # One replacement may have given a heap the size that it needs.
      - alert: MusterUnitLeaks
        expr: >-
          max by (job) (muster_unit_incidents{kind="memory_replacement"} >= 2 or muster_unit_incidents{kind="memory_unhealed"} > 0)
        for: 1m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/keeper-memory.md#find-a-leak
          summary: "{{ $labels.job }} has units that keep running short of memory, or that their keeper cannot replace."
          description: >-
            The overview of the console names each unit, and the field that holds the memory. On the host, see 'muster keeper incidents'.

      - alert: MusterUnitCrashLoop
        expr: >-
          max by (job) (muster_unit_incidents{kind="crash_loop"} >= 3 or muster_unit_incidents{kind="gave_up"} > 0)
        for: 1m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/keeper.md#incidents
          summary: "{{ $labels.job }} has had units that exit again and again within the last hour."
          description: >-
            The overview of the console names each unit. On the host, 'muster keeper logs UNIT' shows the cause.

      # The other kinds of problems have alerts of their own.
      - alert: MusterProblem
        expr: >-
          max by (job, kind) (
          muster_problems{severity="critical", kind=~"unit_.*|host_lost|certificate_refused"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          manual: docs/operating/problems.md#find-the-cause
          summary: "{{ $labels.job }} has {{ $value }} open problems of the kind {{ $labels.kind }}."
          description: >-
            'muster problems' names each unit, host or client, and what to do. The alert lasts for as long as the problem does.

      - alert: MusterProblemWarning
        expr: >-
          max by (job, kind) (
          muster_problems{severity="warning", kind=~"unit_.*|units_unknown|releases_differ|notifier"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/problems.md#find-the-cause
          summary: "{{ $labels.job }} has {{ $value }} open problems of the kind {{ $labels.kind }}."
          description: >-
            Hosts run different releases, a file differs from what runs, or messages cannot be delivered. See 'muster problems'.

      - alert: MusterDeploymentFailed
        expr: max by (job) (muster_unit_incidents{kind="failed_deployment"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/keeper.md#incidents
          summary: "{{ $labels.job }} has had {{ $value }} failed deployments within the last hour."
          description: >-
            The units keep their former version. The overview of the console names each unit, and its page has the cause.

      - alert: MusterSiteNotCurrent
        expr: max by (job, site, state) (muster_site_state{state!="current"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/sites.md#watch-it
          summary: "{{ $labels.job }} has no current copies of the site {{ $labels.site }} ({{ $labels.state }})."
          description: >-
            Services may be unable to fail over to that site. 'muster doctor' says whether a mirror is active, why it has no contact,
            or what it does not copy. The pods of a site of Kubernetes are still served as last seen, until its time 'stale' has passed.

      - alert: MusterServedFromOtherSite
        expr: max by (job) (muster_site_failovers{rule="below"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/sites.md#failover
          summary: "{{ $labels.job }} has {{ $value }} services that have failed over to other sites."
          description: "'muster status' names them, and 'muster explain' says why their own instances do not serve."

      - alert: MusterChecksNotRun
        expr: max by (job, state) (muster_checks{state=~"unattended|rejected"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#health-checks
          summary: "{{ $labels.job }} has {{ $value }} health checks that nobody runs ({{ $labels.state }})."
          description: >-
            Their instances keep their status, also if they fail. 'muster doctor' names the groups without a checker, and the checks
            that are invalid or not allowed.

      - alert: MusterChecksFail
        expr: max by (job, state) (muster_checks{state=~"failing|disputed"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#health-checks
          summary: "{{ $labels.job }} has {{ $value }} health checks that do not pass ({{ $labels.state }})."
          description: "'muster doctor' names the instances and the reasons. Remove an instance whose program was given up."

      - alert: MusterKeyspaceRefuses
        expr: max by (job, state) (muster_keyspaces{state=~"closed|exhausted"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          manual: docs/using/numbers.md#warnings
          summary: "{{ $labels.job }} has {{ $value }} keyspaces that issue no numbers ({{ $labels.state }})."
          description: >-
            'muster keys ls' names them. Resume them, raise their maximum, or retire those that nobody needs. Resume a keyspace only
            above all key sets and reserves that were handed out, or its numbers repeat.

      - alert: MusterKeyspaceAlmostFull
        expr: max by (job, state) (muster_keyspaces{state=~"nearly_exhausted|high_ceiling"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          manual: docs/using/numbers.md#warnings
          summary: "{{ $labels.job }} has {{ $value }} keyspaces near their end ({{ $labels.state }})."
          description: "'muster keys ls' names them. Raise their maximum, or move to wider keyspaces."

      - alert: MusterKeyspaceThrottled
        expr: max by (job, state) (muster_keyspaces{state="throttled"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/using/numbers.md#warnings
          summary: "{{ $labels.job }} has {{ $value }} keyspaces whose callers wait for numbers."
          description: "'muster keys ls' names them. Raise the rate with 'muster keys update'."

      # An operator needs some time to finish a restore.
      - alert: MusterNewKeyspacesClosed
        expr: max by (job) (muster_new_keyspaces_closed) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          manual: docs/using/numbers-restore.md#new-keyspaces-after-a-restore
          summary: "{{ $labels.job }} was restored, and still closes new keyspaces."
          description: "Create and resume each keyspace that the backup lacks. Then run 'muster keys allow-new --yes'."

      # Compares with the value 10 minutes ago. If no node was reached then, with the last one before. Instances that have left
      # during maintenance since then do not count.
      - alert: MusterInstancesDropped
        expr: >-
          max by (job) (muster_instances) < 0.7 * (
          (max by (job) (muster_instances offset 10m) or max by (job) (last_over_time(muster_instances[1h] offset 10m))) >= 10)
          unless max by (job) (muster_instances + muster_maintenance_absent_instances)
          - max by (job) (min_over_time(muster_maintenance_absent_instances[11m])) >= 0.7 * max by (job) (muster_instances offset 10m)
        for: 1m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#events-and-history
          summary: "{{ $labels.job }} has lost more than 30 % of its instances within 10 minutes, {{ $value }} are left."
          description: "'muster events ls --since 10m' shows why."

      # The next three rules need /metrics/services, see prometheus.yml. Each node serves that page, even if it is cut off. The rules
      # read only the node with the newest state, so a cluster has one alert. Maintenance counts only if it has emptied a service unconfirmed.
      # Keepers, checkers, mirrors and backups, which are the namespace "muster", have the alerts above.
      - alert: MusterServiceDown
        expr: >-
          max by (job, namespace, service) (
          muster_service_condition{condition="down", namespace!="muster"}
          and on (job, instance) topk by (job) (1, muster_fleet_revision))
        for: 2m
        labels: {severity: critical}
        annotations:
          manual: docs/operating/monitoring.md#services-and-hosts
          summary: "{{ $labels.namespace }}/{{ $labels.service }} ({{ $labels.job }}) has no instance that serves."
          description: >-
            'muster explain {{ $labels.service }} --namespace {{ $labels.namespace }}' shows why. If the service was given up, deregister
            its instances and acknowledge its losses. If maintenance has emptied it on purpose, repeat its
            'muster maintenance start' with --yes.

      # A service whose last instance flaps is never down for long enough, so this rule goes on for 2 minutes after it was degraded.
      - alert: MusterServiceMostlyDown
        expr: >-
          max by (job, namespace, service) (
          sum without (state) (muster_service_instances{state="serving"})
          / sum without (state) (muster_service_instances{state=~"serving|starting|down|failing|held|lost"}) < 0.5
          and ignoring (condition) last_over_time(muster_service_condition{condition="degraded", namespace!="muster"}[2m])
          and on (job, instance) topk by (job) (1, muster_fleet_revision))
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#services-and-hosts
          summary: >-
            Only {{ $value | humanizePercentage }} of the instances of {{ $labels.namespace }}/{{ $labels.service }} ({{ $labels.job }}) serve.
          description: >-
            'muster explain {{ $labels.service }} --namespace {{ $labels.namespace }}' shows why. If the service no longer needs the lost
            ones, acknowledge the losses.

      # The end of a single instance says nothing about its host. Neither does an instance that reports the status down by itself.
      - alert: MusterHostDown
        expr: >-
          max by (job, host) (
          (sum without (state) (muster_host_instances{state=~"lost|held|failing"}) >= 2
          unless ignoring (state) muster_host_instances{state=~"serving|zero_weight"} > 0
          unless ignoring (condition) muster_host_condition{condition="maintenance"})
          and on (job, instance) topk by (job) (1, muster_fleet_revision))
        for: 2m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#services-and-hosts
          summary: "The host {{ $labels.host }} ({{ $labels.job }}) has {{ $value }} lost or failing instances, and none that serves."
          description: >-
            Check the host and its network. If the host was removed, run 'muster losses acknowledge --host {{ $labels.host }}'.

      # Without this rule, a missing or failing scrape of that page, or a role that hides services, would look like a healthy fleet.
      - alert: MusterServicesNotScraped
        expr: >-
          (max by (job) (muster_fleet_services{condition="down"} and on (job, instance) topk by (job) (1, muster_revision))
          > (max by (job) (count by (job, instance) (muster_service_condition{condition="down"})) or 0 * group by (job) (muster_revision)))
          or (group by (job) (last_over_time(muster_fleet_revision[1d])) and on (job) muster_build_info
          unless on (job) muster_fleet_revision)
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#services-and-hosts
          summary: "Services of {{ $labels.job }} are down or may be, but Prometheus does not get their names from /metrics/services."
          description: >-
            'muster services ls --troubled' names the services. Add the job for that page from the example prometheus.yml. If it is there,
            the list of targets in Prometheus shows its error. If the job works, give its role the permission to read all services.

      # Prometheus renames a scraped label if the target has one of that name, as each target of the Prometheus Operator does.
      - alert: MusterServiceLabelsReplaced
        expr: >-
          group by (job) (muster_service_condition{exported_namespace!=""} or muster_service_condition{exported_service!=""}
          or muster_host_condition{exported_host!=""})
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/monitoring.md#services-and-hosts
          summary: "Alerts about the services or hosts of {{ $labels.job }} are missing or misnamed, because labels of the target replace theirs."
          description: >-
            Set 'honor_labels: true' in the job for /metrics/services. With the Helm chart, use the value podMonitor.services.

      # For the job "services" in prometheus.yml.
      - alert: MusterServiceGone
        expr: >-
          group by (job, namespace, service) (last_over_time(up{job="services"}[1d]))
          unless group by (job, namespace, service) (up{job="services"})
          unless on (namespace, service) muster_service_condition{condition="maintenance"}
        for: 5m
        labels: {severity: warning}
        annotations:
          manual: docs/operating/troubleshooting.md#events-and-history
          summary: "{{ $labels.service }} has no instance in the registry any more."
          description: >-
            'muster explain {{ $labels.service }}' shows why. If the service was removed, silence this alert for a day.
