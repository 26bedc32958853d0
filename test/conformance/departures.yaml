# Where rollcall departs from the source documents: document → status → how, and the rows concerned.
# A row that is not listed here has the status "as written".
rollout-model:
  different:
    - rows: [1.claimed-by-hand, 6.decline]
      how: An operator commits the statement to the roster. In the source the node records it.
    - rows: [2.non-ascii]
      how: The source treats all non-ASCII text as prose.
    - rows: [2.fact-older-than-change, 5.already-true]
      how: A parcel whose verify already passes on the first canary pauses the rollout. The source records it as applied.
    - rows: [2.read-file-hash]
      how: "`check_file` with SHA-256 replaces the source's helper script, which is rated weak like any unknown script."
    - rows: [3.promised-delivery-escape, 3.unresolvable-file-escape, 3.node-local-path-escape, 3.portability-escape]
      how: The flag also needs `--reason`.
    - rows: [4.gate-proof]
      how: Another node replaces a canary that is unreachable before it is changed, and `rollout force` opens the gate.
    - rows: [4.claimed-no-gate]
      how: An operator can accept a claimed canary with `rollout approve-canary`. The source has no way past it.
    - rows: [4.wave-other-mandatory]
      how: Upgrades can choose strategies without this wave. It is left out, with a warning, when all other kinds of node are down.
    - rows: [5.apply-fails, 5.verify-fails]
      how: The failure is recorded. The source records nothing.
    - rows: [6.down-recheck]
      how: The source takes any command.
    - rows: [7.board-0]
      how: It exits 4 when a node has been silent for too long, and 1 when no unit has targets.
  not built:
    - rows: [3.portability-chmod]
      how: Nothing runs on Windows, although the source is written for mixed fleets. The gate works, but no parcel is applied or verified there, and audits never contact such a node.
fleet-state:
  different:
    - rows: [1.one-authority]
      how: The roster is a directory in git for many nodes. The source has one local file.
    - rows: [1.boot-running, 1.boot-stopped, 1.boot-disabled]
      how: The source does not guarantee this yet.
    - rows: [2.generation-required]
      how: The source requires the generation with every edit.
    - rows: [2.limit-socket]
      how: The socket is fixed. The source makes it configurable.
    - rows: [2.limit-identity]
      how: The identity is the fleet's id in the repository, and another fleet can adopt a node. In the source it is private.
host-state:
  different:
    - rows: [1.closed-roles]
      how: The source keeps a separate enum of role names.
    - rows: [2.description]
      how: The description is optional.
    - rows: [2.version-key]
      how: The source decides by role name and version.
    - rows: [2.type-closed, 3.closed-queries]
      how: There are more resource types and queries than the source's six.
    - rows: [2.unit-file]
      how: The source's rule demands a file resource. rollcall also accepts a package's file, as the source's example needs.
    - rows: [3.unit-query]
      how: It uses `systemctl show`, not `is-active` and `is-enabled`.
    - rows: [5.non-idempotent-reason]
      how: The reason is a key of the resource.
    - rows: [5.schedule-heals]
      how: The source always repairs drift.
    - rows: [6.first-workload, 6.user-data, 6.roles-by-name, 6.apply-first, 6.not-load-bearing]
      how: The controller's next run configures a new machine over SSH. In the source it configures itself at first boot.
    - rows: [6.stage-markers]
      how: The directory and the stages are rollcall's own.
    - rows: [6.base-timer]
      how: The optional `self_check` timer compares files and services with what was last verified. It does not run rollcall, and repairs nothing.
  not built:
    - rows: [6.one-shot-unit, 6.tools, 6.shallow-clone]
      how: Nodes do not pull the repository, since each would need a key to it. The tests cover what happens instead.
upgrade-rollout:
  different:
    - rows: [1.new-service]
      how: Roles replace the source's provisioning workflow.
    - rows: [3.one-id, 3.own-id, 3.profile, 3.node-type]
      how: The source's manifest must be converted with `parcel new --from`. The id and profile keys are renamed, and `node_type` is dropped.
    - rows: [3.by-hand]
      how: There is always a manifest. The source also takes the values in a request.
    - rows: [3.config-template, 20.template]
      how: Templates ship with the parcel and are not Go templates. `parcel new --from` converts plain variables only.
    - rows: [4.stop-does]
      how: The source allows a fixed 60 seconds.
    - rows: [5.checkpoint, 5.total-budget, 5.heartbeat, 7.command, 7.step, 7.step-ttl, 15.long, 15.command, 15.finalize]
      how: A detached script on the node and the record in git replace the agent, Temporal and their time limits.
    - rows: [6.reported, 12.phase, 14.validating]
      how: Phases are in the run's progress and are sent to the webhook. The source stores them with the node.
    - rows: [14.rolled-back]
      how: The node is `failed`, with the outcome `rolled-back`. The source has a state for it.
    - rows: [22.upgrade-failed, 22.rollback-failed, 22.stalled]
      how: An incident is a webhook event and an issue. The source stores a record of it.
    - rows: [8.write-config]
      how: The source always writes mode 0644.
    - rows: [9.install]
      how: The new container is created before the stop, and installed by two renames.
    - rows: [10.id, 11.id, 12.id, 12.name, 11.counters]
      how: Names, digests and an event log in git replace UUIDs and database columns.
    - rows: [10.profiles]
      how: Each component has its own profile. In the source a group has one.
    - rows: [11.one-active, 19.one-active]
      how: A later upgrade is accepted, and waits on each node for the earlier ones that its path requires. The source refuses it.
    - rows: [12.previous-version, 12.previous-address, 12.previous-checksum]
      how: They are in the node's backup, and in the parcel that it had before. A first upgrade has only the backup.
    - rows: [1.replaced-machine, 1.damaged-data]
      how: An operator rebuilds the machine and restores its data. Its role then starts the deployed version. The source has a workflow for it.
    - rows: [12.running-version]
      how: The source stores the version after the upgrade.
    - rows: [13.created]
      how: By default the merge starts a rollout, and a manual one is `paused` until `rollout start`. In the source it is always pending until then.
    - rows: [13.pause-threshold, 16.rolling-threshold, 16.rolling-choice]
      how: It continues after a fix, `retry`, `skip` or `force`. The source also offers a plain `resume`.
    - rows: [15.maintenance, 15.syncing, 17.crash-loop-degraded, 18.cleanup]
      how: There is no stored node state and no cleanup loop; the state is derived from the record.
    - rows: [15.one-try]
      how: The source retries an activity three times.
    - rows: [16.canary-first]
      how: The choice is reproducible, so that the plan can show it. The source picks at random.
    - rows: [17.backup-place]
      how: Backups are in `/var/lib/rollcall/upgrade-backup/`, not in the service's data directory.
    - rows: [17.full-swap]
      how: Each node restores its backup, and refuses to overwrite later edits unless forced. The source upgrades to the old version.
    - rows: [18.heartbeat]
      how: An answer over SSH replaces the agent's heartbeat.
    - rows: [19.versions]
      how: The source always demands another version.
    - rows: [21.create, 21.list, 21.get, 21.start, 21.pause, 21.resume, 21.cancel, 21.rollback, 21.nodes, 21.retry]
      how: A command replaces the source's HTTP endpoint.
    - rows: [21.group-create, 21.group-get, 21.group-start, 21.group-cancel, 21.group-status]
      how: A command replaces the source's HTTP endpoint.
    - rows: [21.scope]
      how: Write access to the repository replaces tokens with an admin scope.
    - rows: [22.event-started, 22.event-progress, 22.event-completed, 22.event-node-started, 22.event-node-completed, 22.event-phase]
      how: A webhook replaces NATS.
    - rows: [22.metric-total, 22.metric-duration, 22.metric-nodes, 22.metric-node-duration, 22.metric-active, 22.metric-progress, 22.metric-phase]
      how: Metric names begin with `rollcall_`.
