# Upgrade rollout: new versions of running services, and the way back.
# section → capability → row: requirement. The id of a row is <file>/<number of the section>.<row>.
1 When to upgrade:
  upgrades:
    new-version: A new release of a service reaches running machines in place; machine id and state stay.
    config-only: Changed settings alone can be an upgrade; the program is neither fetched nor replaced then.
    breaking: A release that changes the form of the state goes to a canary first and then waits for an approval.
    new-service: A service is brought by a role; an upgrade whose profile no node runs is refused.
    replaced-machine: Another machine in the place of one that was upgraded does not count as upgraded.
    damaged-data: Damaged data is for a person to repair; the recovery plan says how, and no run acts on it.
2 Principles:
  upgrades:
    same-actions: The same eight actions serve every service.
    runtime-port: The actions know no runtime.
    new-service-no-code: A service that systemd runs needs a profile and a parcel, and no code.
    new-runtime: Another runtime is one file and one line.
    by-profile: The parcel says what to install, the profile what does it on the node.
  components:
    new-container-no-code: A service in a container needs a profile and a parcel, and no code.
3 Manifest:
  upgrades:
    one-id: Everything that an upgrade needs stands in its parcel; to start it, its id is enough.
    by-hand: Every value can be written by hand.
    own-id: The id is the name of the parcel's folder.
    profile: An unknown profile is refused.
    node-type: Nodes of another type have another profile and are no targets.
    binary-name: The program is the last part of the profile's install_target; another name is refused.
    target-version: The version that it leads to is what the running service says afterwards.
    target-url: The address of the program is http or https, with a host.
    target-checksum: Bytes with another checksum never stop the service.
    migration-type: The form of the state is unchanged, compatible or breaking, and nothing else.
    notes: A note for those who decide is shown in the plan.
    recovery-plan: The plan for a state that cannot be read any more is told where that happens.
    config-path: A config is named by its absolute path.
    config-template: A template lies under templates/ of the parcel.
    config-overrides: The upgrade's own values come before those of node and profile.
    content-hash: The hash of the manifest is computed, never typed, and names the rollout.
    list: Every upgrade is listed with its rollout.
  components:
    component-upgrade: A component of a group names its upgrade.
4 Actions:
  upgrades:
    backup-does: The first action copies program and configs, within a minute.
    backup-done: A backup that is whole is not written again.
    backup-undo: The backup stays after a failure.
    acquire-does: The second action fetches the program, within five minutes or what the profile says.
    acquire-done: What was fetched and is right is not fetched again.
    acquire-undo: After a failure nothing that was fetched is left.
    verify-does: The third action compares the checksum before anything stops.
    verify-done: It is never left out.
    verify-undo: It has nothing to take back.
    stop-does: The fourth action stops the service, and waits as long as the service itself may take.
    stop-done: A service that does not run is not stopped.
    stop-undo: The service is started again.
    install-does: The fifth action puts the program in its place.
    install-done: A program that is in place is not placed again.
    install-undo: The program before comes back from the backup.
    configs-does: The sixth action puts the configs in their places.
    configs-done: A config that is right is not written again.
    configs-undo: The configs before come back, and a new one is removed.
    reload-does: The seventh action lets the service manager read its files again.
    reload-done: It is never left out.
    reload-undo: The files are read again once they are back.
    start-does: The eighth action starts the service.
    start-done: A service that runs is not started again.
    start-undo: The service is stopped before anything is put back.
5 Carrying out:
  upgrades:
    sequence: The actions run in one order, one after the other.
    skip-done: Each looks first whether it is done.
    timeout-per-action: Each has its own time-out, and a failure names the action.
    reverse: What was done is taken back, the last first.
    checkpoint: A run that was killed anywhere is continued, and nothing is done twice.
    total-budget: The way forward after the stop has a limit; the way back has one of its own.
    heartbeat: A link that is lost in the middle is noticed, and the outcome is read on the next contact.
6 Phases:
  upgrades:
    preparing: Backup, fetching and checking are PREPARING.
    stopped: Stopping is STOPPED.
    mutating: Program, configs and reload are MUTATING.
    starting: Starting is STARTING.
    verifying: The health wait is VERIFYING.
    initial: The first phase is PREPARING.
    preparing-stopped: STOPPED follows PREPARING.
    stopped-mutating: MUTATING follows STOPPED.
    mutating-starting: STARTING follows MUTATING.
    starting-verifying: VERIFYING follows STARTING.
    verifying-completed: COMPLETED follows VERIFYING.
    preparing-rollbacking: A failure while PREPARING leads to ROLLBACKING.
    stopped-rollbacking: A failure while STOPPED leads to ROLLBACKING.
    mutating-rollbacking: A failure while MUTATING leads to ROLLBACKING.
    starting-rollbacking: A failure while STARTING leads to ROLLBACKING.
    verifying-rollbacking: A failure while VERIFYING leads to ROLLBACKING.
    rolled-back: A whole way back ends as ROLLED_BACK.
    failed-rollback: A way back that fails ends as FAILED_ROLLBACK.
  components:
    reported: Each change of phase is an event of its own.
7 Doing it once:
  upgrades:
    command: What a node has completed is not begun again.
    step: Progress belongs to one parcel, and another one does not use it.
    step-ttl: Work that died long ago is looked at again.
    state: In the end the state of the node decides.
8 systemd:
  upgrades:
    acquire: The program is fetched beside the one that it replaces.
    is-acquired: Half a file is fetched again.
    verify: Another file than the registered one is refused, with both checksums.
    is-installed: The same version with other bytes is not installed.
    backup: Program and configs are copied, then the list of them is written.
    is-backed-up: Copies without the list are made again.
    install: The program is replaced in one step, with the mode and owner of the one before.
    write-config: A config keeps mode and owner; a new one has 0644.
    is-config-written: A config that somebody changed is written again.
    reload: systemd reads its files once.
    restore: What was saved comes back with mode and owner.
    control: The profile's service is the one that is stopped and started; an unknown one is refused before anything is done.
9 Containers:
  components:
    acquire: The image is pulled by its digest.
    is-acquired: An image that is there is not pulled again.
    verify: Another digest than the declared one is refused.
    is-installed: A container of that name with another image is not installed.
    backup: The definition of the container is kept.
    is-backed-up: A definition without the list is kept again.
    install: The new container has the settings of the old one, and takes its name.
    write-config: Configs are written through the mounted path.
    is-config-written: A config that somebody changed is written again.
    reload: There is nothing to read again.
    restore: The old container gets its name back.
    control: The profile's container is the one that is stopped and started.
10 Groups:
  components:
    id: A group has an id.
    profiles: A group knows the profiles of its components.
    status: A group has a state.
    failure-policy: What a failure means must be said.
    component-order: The components are a list in order.
    desired-versions: A group names the versions that it leads to.
    strategy: A component without a strategy has that of its group.
    one-active: A profile is in one active group at a time.
    order: One component after the other is upgraded.
    health-gate: The next one begins when the one before is healthy.
    signals: A group takes the signals of a rollout, and can skip a component.
    partial-ok: With partial_ok the others stay upgraded.
    rollback-all: With rollback_all every component is taken back, the last first.
    manual: With manual an operator decides.
    partial-state: Such a group can end as partial.
    unique-places: Places in a group are unique and in order.
    whole: A group covers all versions that it names.
11 Rollouts:
  upgrades:
    id: A rollout is named by its unit and digest.
    profile: A rollout belongs to one profile.
    binary-name: A rollout names the program.
    source-version: A node on another version than those named is left out, with that reason.
    target-version: A rollout names the version that it leads to.
    target-url: The plan names the address that is used.
    target-checksum: There is no rollout without a checksum of what it brings.
    strategy: An unknown strategy is refused.
    status: A rollout has one state, folded from its events.
    counters: Targets, upgraded, failed and waiting nodes are counted, never stored.
    content-hash: A changed manifest is another rollout.
    one-active: A node takes one upgrade of a profile at a time, in the order of its path.
    standalone: One upgrade alone needs no group.
  components:
    group: A rollout names its group.
    place: A rollout knows its place in the group.
12 Nodes of a rollout:
  upgrades:
    id: One node of a rollout can be addressed.
    belongs: The nodes of a rollout are listed.
    name: A node has its name in the roster.
    wave: A node knows its wave.
    status: A node has a state.
    phase: A node that failed names the action that failed.
    previous-version: The version before is known to the way back.
    previous-address: A node without its backup downloads the version that it ran.
    previous-checksum: The checksum before stands in the backup's list.
    error-message: The message names the action, the reason and the last words of the service.
    attempts: Attempts are counted.
    unique: A node is in a rollout once.
    running-version: The version that runs is read from the running process by every look.
13 States of a rollout:
  upgrades:
    created: With start manual it waits.
    start: Start makes it run.
    pause-signal: A pause holds it, and says who said so.
    pause-threshold: Too many failures stop it.
    complete: It is completed when every node has it.
    fail: A failure that nobody decided about is told, with the cause.
    resume: Resume goes on, and touches no node that has it.
    cancel-paused: A paused one can be canceled.
    cancel-running: A running one can be canceled, and no node is left half-way.
    rollback: Rollback ends when every node has what was there before.
    closed: A signal that makes no sense is refused, with the one that does.
14 States of a node:
  upgrades:
    initial: A node waits.
    begun: Its wave begins it.
    validating: After the last action its health is watched.
    succeeded: Healthy is what counts as upgraded.
    failed: A failure is recorded, and what became of the way back.
    health-failed: A service that is not healthy is taken back.
    retry: Retry tries again.
    rolled-back: After a way back the old version runs.
    skipped: A node that does not qualify is left out, with the reason.
15 Runs:
  upgrades:
    pause: Pause lets the wave at work end.
    resume: Resume goes on where it stopped.
    cancel: Cancel begins no further wave.
    force: Force goes on in spite of failures, with its reason.
    targets: Targets are chosen and put into waves before anything begins.
    per-wave: The nodes of a wave change side by side, and the next wave waits for them.
    long: A rollout may outlive the run that began it.
    finalize: The record and the nodes say the same at the end.
    precheck: What can fail without touching the service fails before the stop.
    maintenance: Which nodes are at work follows from the log.
    command: The node ends its work without the run, and the next run reads the outcome.
    version: Another version than the declared one is a failure.
    syncing: A service that still synchronises counts as upgraded.
    undone-on-node: What fails is taken back on the node.
    undone-after-health: A failed health check is taken back from the backup.
    failed-way-back: After a failed way back no run does anything there by itself.
    one-try: The same digest is not tried again by itself.
    one-wait: After a failed health check nobody waits a second time.
  components:
    progress: The tracking issue follows each wave.
16 Strategies:
  upgrades:
    rolling-batch: Rolling takes batch_size nodes at a time.
    rolling-threshold: Rolling stops when more than the threshold of those attempted failed.
    rolling-choice: After that the next commands are printed.
    canary-first: The canaries are drawn by the parcel's digest.
    canary-wait: The canaries are watched twice as long.
    canary-pass: Healthy canaries are followed by batches.
    canary-fail: A sick canary stops the rollout.
    canary-breaking: A breaking upgrade waits for approve-canary.
    all-one-wave: All at once is one wave.
    all-force: With force_continue no failure keeps others back.
    all-skip: With skip_validation nobody waits for the health checks.
17 The way back:
  upgrades:
    configs-first: Configs are back before the manager reads its files.
    reload-second: The manager has read them before the start.
    start-last: The old program never sees the new config.
    fails: A way back that fails is told as such.
    backup-place: Each upgrade has a backup of its own, for each direction.
    backup-list: The list of a backup is written last.
    backup-program: A backup holds the program.
    backup-configs: A backup holds the configs, by their whole path.
    checksums: A backup that was changed is never put back.
    tier-1: Program and configs always come back.
    tier-2: With a compatible state the old version runs on.
    tier-3: That the old version may not start again is said before the merge.
    crash-loop: A service that does not last after the way back is noticed.
    full-pause: A rollback lets nothing else begin.
    full-swap: A rollback puts back what was there before on every node that has it.
    full-same-path: A rollback uses the same actions.
    full-end: When every node is back it is rolled back.
  components:
    backup-container: A backup holds the definition of a container.
    crash-loop-incident: Such a service opens an incident with the recovery plan.
    crash-loop-degraded: Its node is degraded until a person acts.
18 Health:
  upgrades:
    polls: The service is polled as long as health_wait says.
    heartbeat: A node that does not answer is not healthy.
    application: A critical application fails.
    sync: A stalled synchronisation fails.
    state: A service that ended fails.
    restarts: Too many restarts fail.
    syncing-ok: A service that still synchronises passes.
    degraded-ok: A degraded application passes.
    maintenance-heartbeat: A node at work raises no alarm for silence.
    maintenance-drift: A node at work raises no alarm for drift.
    cleanup: No node stays at work for ever.
19 Rules:
  upgrades:
    checksum: A checksum is required.
    checksum-form: A checksum is sha256 and 64 lower-case digits.
    versions: An upgrade leads to another version, or changes configs.
    one-active: A later upgrade does not carry nodes past the safeguards of an unfinished one.
    hash: The hash of the manifest is kept.
    breaking: A breaking upgrade needs a plan, a canary and an acknowledgement, all asked for at once.
    migration-none: None asks for nothing more.
    migration-compatible: Compatible recommends a canary.
    migration-breaking: Breaking demands one.
  components:
    digest-address: The address of an image holds its digest.
20 Configs:
  upgrades:
    template: Configs begin as a template of the parcel.
    vars: Variables come from profile and node.
    overrides: The upgrade's own come first.
    strict: A variable that some node lacks is found before the merge.
    ready: The node gets the finished text.
21 Commands:
  upgrades:
    create: An upgrade is created by register.
    list: rollout list shows it.
    get: rollout get shows its state.
    start: rollout start starts it.
    pause: rollout pause pauses it.
    resume: rollout resume resumes it.
    cancel: rollout cancel cancels it.
    rollback: rollback parcel:ID takes it back.
    nodes: rollout nodes shows each node.
    retry: rollout retry tries a node again.
    scope: Only who may write may do this.
    created-by: Who did it is recorded.
  components:
    group-create: A group is created by register.
    group-get: rollout get shows a group.
    group-start: rollout start starts a group.
    group-cancel: rollout cancel cancels a group.
    group-status: rollout status shows a group.
22 Telling the world:
  components:
    upgrade-failed: An upgrade and a way back that both fail are an incident.
    rollback-failed: A rollback that fails is an incident.
    stalled: A health check without data is an incident.
    told-started: A start is told once.
    told-completed: An end is told once.
    told-paused: A stop is told with the next command.
    told-failed: A failure is told.
    told-rollback: The beginning of a rollback is told.
    told-rolled-back: The end of a rollback is told.
    event-started: A start is an event.
    event-progress: Progress is an event.
    event-completed: An end is an event.
    event-node-started: The start of a node is an event.
    event-node-completed: The end of a node is an event.
    event-phase: A phase is an event.
    metric-total: Rollouts are counted.
    metric-duration: Their length is measured.
    metric-nodes: Nodes are counted.
    metric-node-duration: Their length is measured.
    metric-active: Active rollouts are a gauge.
    metric-progress: Progress is a gauge.
    metric-phase: Phases are a gauge.
