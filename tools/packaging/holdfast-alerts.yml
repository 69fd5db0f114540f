# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus (rule_files). The jobs are called holdfast-ledger and holdfast-edge.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastDown
        expr: up{job=~"holdfast-.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} is not responding"
      - alert: HoldfastNoLeader
        expr: absent(holdfast_ledger_role{role="leader"} == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The ledger has no leader: every call is refused with 503"
      - alert: HoldfastDrift
        expr: holdfast_ledger_drift_dollars != 0 or holdfast_ledger_diverged != 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }}: balances and transactions differ; run holdfast-replay on every node"
      - alert: HoldfastNoRoom
        # The second half is for nodes of versions without holdfast_ledger_refusing.
        expr: max(holdfast_ledger_refusing) == 1 or avg(holdfast_ledger_room_short) >= 0.5
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The ledger's disks are nearly full, and every new call is refused with 503: free up space, or archive and trim the log"
      - alert: HoldfastMapFull
        expr: holdfast_ledger_fault{name="map_full"} == 1
        labels: {severity: critical}
        annotations:
          summary: "The state of node {{ $labels.instance }} fills its map: raise state_map_mb, or the limit of the address space"
      - alert: HoldfastDiskStalls
        expr: holdfast_ledger_fault{name="stalled"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The disk of node {{ $labels.instance }} is not completing writes: fix it, or stop that node"
      - alert: HoldfastDiskSlow
        expr: holdfast_ledger_fault{name="slow_disk"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of node {{ $labels.instance }} is slow: check the disk and anything else that writes to it"
      - alert: HoldfastAuditDrift
        expr: holdfast_ledger_audit_drift > 0
        labels: {severity: critical}
        annotations:
          summary: "A daily audit of node {{ $labels.instance }} has found drift: 'holdfastctl daily' there shows it"
      - alert: HoldfastGoneBack
        # It often catches up between two scrapes. So this also fires in the first hour of such a start.
        expr: max by (job, instance) (holdfast_ledger_fault{name="gone_back"}) == 1 or on(job, instance) (holdfast_ledger_gone_back_total > 0 and on(job, instance) time() - process_start_time_seconds < 3600)
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} was reverted to an old copy of its data, which can lose charges. Seed a node instead; 'holdfastctl status' says whether it has caught up"
      - alert: HoldfastOldNodes
        expr: holdfast_ledger_fault{name="old_nodes"} == 1
        labels: {severity: critical}
        annotations:
          summary: "A machine from the old cluster, which {{ $labels.instance }} replaced, is running again, so budgets can be spent twice. Turn it off"
      - alert: HoldfastTwoLedgers
        expr: holdfast_ledger_fault{name="two_ledgers"} == 1
        labels: {severity: critical}
        annotations:
          summary: "The cluster of {{ $labels.instance }} is running alongside its successor or its predecessor. Stop one of the two; 'holdfastctl status' says how"
      - alert: HoldfastDuplicateNode
        expr: holdfast_ledger_fault{name="duplicate"} == 1
        labels: {severity: critical}
        annotations:
          summary: "Two machines claim to be node {{ $labels.instance }}: stop the copy. 'holdfastctl status' shows their addresses"
      - alert: HoldfastTimeAhead
        expr: max(holdfast_ledger_clock_seconds) - time() > 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The ledger's time is ahead. Once it is ten minutes ahead, every call is refused: correct the clocks, then run 'holdfastctl cluster set-time'"
      - alert: HoldfastEdgeRefuses
        expr: sum by (instance) (rate(holdfast_edge_responses_total{status="503"}[5m])) > 0.5 * sum by (instance) (rate(holdfast_edge_responses_total[5m]))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Edge {{ $labels.instance }} answers most calls with 503: see its log, and 'holdfastctl status'"
      - alert: HoldfastNoPrices
        expr: holdfast_edge_price_version == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Edge {{ $labels.instance }} has no prices, so it refuses every call: run 'holdfastctl price import --built-in'"
      - alert: HoldfastUsageBroken
        expr: holdfast_ledger_fault{name=~"usage_damaged|usage_failing"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The usage store of node {{ $labels.instance }} is damaged or cannot be written: 'holdfastctl status' says what to do"
      - alert: HoldfastUsageLost
        expr: delta(holdfast_ledger_usage_gaps[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has a new gap in its usage: 'holdfast-replay --usage' closes it"
      - alert: HoldfastBackup
        expr: holdfast_ledger_backup_state{state=~"flawed|skipped|failed|overdue"} > 0
        labels: {severity: warning}
        annotations:
          summary: "The daily backup of node {{ $labels.instance }} needs attention: 'holdfastctl status' says why"
      - alert: HoldfastArchiveFails
        expr: holdfast_ledger_fault{name="unarchived"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} cannot archive its log: 'holdfastctl status' says why"
      - alert: HoldfastPeerBehind
        expr: holdfast_ledger_peer_lag_entries > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} is {{ $value }} entries behind the leader"
      - alert: HoldfastPeerStuck
        expr: holdfast_ledger_peer_stuck_seconds > 30
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} is missing committed entries and has made no progress for {{ $value }} s"
      - alert: HoldfastNodeStuck
        expr: changes(holdfast_ledger_applied_index[2m]) == 0 and on() max(delta(holdfast_ledger_commit_index[2m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has applied nothing for two minutes, while others have"
      - alert: HoldfastClockOff
        expr: abs(holdfast_ledger_peer_clock_offset_seconds) > 0.25 or holdfast_ledger_clock_out_of_bound == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Clocks of ledger nodes differ ({{ $labels.instance }}): fix the time source"
      - alert: HoldfastDiskFillsUp
        # The node decides, as it does for 'holdfastctl status'.
        expr: holdfast_ledger_disk_filling == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of ledger node {{ $labels.instance }} is filling up"
      - alert: HoldfastCertificateEnds
        expr: holdfast_ledger_certificate_remaining_seconds < 21 * 86400 or holdfast_edge_certificate_remaining_seconds < 21 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in less than three weeks"
      - alert: HoldfastReloadFailed
        expr: holdfast_ledger_reload_failed == 1 or holdfast_edge_reload_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} failed to reload its files and is still using the old ones: see reload_failed in its log"
      - alert: HoldfastPaymentsFail
        expr: holdfast_edge_payments_unavailable == 1 or increase(holdfast_edge_stripe_requests_total{end!~"ok|declined"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Payments are failing at {{ $labels.instance }}: see payments_unavailable and stripe_failed in its log"
      - alert: HoldfastTopupStuck
        expr: max(holdfast_edge_topups_stuck) > 0
        labels: {severity: critical}
        annotations:
          summary: "Automatic payments are stuck: see topup_stuck in the edges' logs"
      - alert: HoldfastStripeWebhookMissing
        expr: max(holdfast_edge_stripe_webhook_timestamp_seconds) == 0 and sum(increase(holdfast_edge_payment_tries_total{end="paid"}[1d])) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Payments succeed, but no webhook event has arrived: check the webhook in Stripe's dashboard"
      - alert: HoldfastPaymentNotCredited
        expr: increase(holdfast_edge_payment_tries_total{end="mismatch"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Stripe collected a payment that has not been credited: see payment_not_credited in the log of {{ $labels.instance }}"
      - alert: HoldfastBatchesStuck
        expr: holdfast_edge_batch_poller_unavailable == 1 or increase(holdfast_edge_batch_stuck_polls_total[1h]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not settling batches: see batch_poller_unavailable, batch_stuck and batch_poll_failed in its log"
      - alert: HoldfastBatchLost
        expr: increase(holdfast_edge_batch_polls_total{end="lost"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "It is unknown whether a batch was created: see batch_lost in the log of {{ $labels.instance }}"
      - alert: HoldfastCheckpointsStopped
        expr: holdfast_ledger_checkpoint_age_seconds > 600 and holdfast_ledger_records_changed > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} is not writing checkpoints: a restart would be slow"
      - alert: HoldfastSettlementsWait
        expr: holdfast_edge_settlements_waiting > 100
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Edge {{ $labels.instance }} cannot settle calls: check that the ledger is reachable"
      - alert: HoldfastOverruns
        expr: increase(holdfast_edge_overruns_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Calls of route {{ $labels.route }} cost more than was held: set input_overhead_tokens"
      - alert: HoldfastBoundIgnored
        expr: increase(holdfast_edge_output_above_bound_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Provider {{ $labels.provider }} ignores the output limit of route {{ $labels.route }}: set its kind or max_output_field"
      - alert: HoldfastOverrunsCapped
        expr: max(increase(holdfast_ledger_overruns_capped_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: "An edge reports far more cost than was held: a price is wrong, or the edge is reporting false costs. The ledger's log identifies the organisation and the hold"
      - alert: HoldfastProviderFails
        # "failed" includes 401, 403, 429, 5xx and a missing token. The window is longer than "for", so a burst counts.
        expr: (sum by (instance, provider) (increase(holdfast_edge_target_calls_total{event="failed"}[10m])) >= 3) > 0.1 * sum by (instance, provider) (increase(holdfast_edge_target_calls_total{event="tried"}[10m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than a tenth of the calls to {{ $labels.provider }} are failing"
      - alert: HoldfastNoEdge
        expr: max(holdfast_ledger_attention{kind="no_edge"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No edge is serving calls: 'holdfastctl status' lists the edges"
      - alert: HoldfastUnconfirmedHolds
        expr: max(holdfast_ledger_attention{kind="unconfirmed_holds"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Calls have ended without a known cost, and their holds will be charged in full: 'holdfastctl status' gives the sum, the time and the command"
      - alert: HoldfastHistoryAtRisk
        expr: max(holdfast_ledger_attention{kind="history"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Only one node has part of the log history, or a node cannot fetch it: do not replace any machine, and see 'holdfastctl status'"
      - alert: HoldfastTwoVoters
        expr: max(holdfast_ledger_attention{kind="two_voters"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Only two nodes can vote, so calls are refused if either stops: add a third machine"
      - alert: HoldfastEdgeMissesNode
        expr: max(holdfast_ledger_attention{kind="unreachable_node"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An edge cannot reach a node, and refuses calls whenever that node is the leader: 'holdfastctl status' identifies both"
      - alert: HoldfastCertificateName
        expr: max(holdfast_ledger_attention{kind="certificate_name"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An edge's certificate does not include its name, so clients refuse it: 'holdfastctl status' gives the command"
      - alert: HoldfastBillDiffers
        expr: max(holdfast_ledger_attention{kind="bill"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A provider's bill differs from the books, or cannot be compared: 'holdfastctl status' shows the cause"
      - alert: HoldfastAlertsWait
        expr: max(holdfast_ledger_alerts_waiting) > 0 or max(delta(holdfast_ledger_alerts_dead[1h])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Spending alerts are not being delivered. 'holdfastctl outbox list' says why; delivery requires an edge with a [courier] section"
      - alert: HoldfastNoCourier
        # min: a node that is cut off does not hear of the courier
        expr: min by (job) (holdfast_ledger_channels_unserved) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Spending alerts cannot be delivered to {{ $value }} channels. 'holdfastctl status' says why, and what to do"
