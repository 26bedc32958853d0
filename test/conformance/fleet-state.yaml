# Fleet state: what is desired, what follows from it, and what was seen.
# section → capability → row: requirement. The id of a row is <file>/<number of the section>.<row>.
1 One writable authority:
  agents:
    one-authority: The roster alone says what should be; files, services and sessions on a node follow from it and come back when they are lost.
    write-membership: Which agents exist changes only with the generation.
    write-identity: No observation changes an agent's name; a renamed session is missing.
    write-class: An agent's class changes only with the generation.
    write-runtime: An agent's runtime changes only with the generation.
    write-provider: An agent's provider changes only with the generation.
    write-model: An agent's model changes only with the generation.
    write-launch: How an agent is started changes only with the generation.
    write-enabled: Whether an agent is enabled changes only with the generation.
    write-intent: The intent, running or stopped, changes only with the generation and outlives a reboot.
    intent-values: The intent is running or stopped, and nothing else.
    derived-env: Each agent has an environment file with what the roster says.
    derived-env-reproducible: The same roster gives the same bytes of that file.
    derived-session: A running agent has a tmux session of exactly its name.
    derived-service: Each agent has a service of its own.
    boot-running: An agent that should run is started at boot, without a run of the controller (open in the source).
    boot-stopped: A stopped agent stays stopped through a reboot (open in the source).
    boot-disabled: A disabled agent stays off through a reboot (open in the source).
    observe-systemd: The status has the state of each agent's service.
    observe-tmux: The status knows whether the session is there.
    observe-holder: The status knows whether the server's own session is ours.
    observe-unmanaged: The status has sessions that nobody declared.
    heartbeat-apart: A heartbeat never decides whether an agent is as declared.
    observation-read-only: Looking changes nothing in the roster.
2 Generation and ownership:
  agents:
    generation-positive: The generation is a positive whole number.
    generation-required: An edit may name the generation that it expects; one that names none means the current one.
    generation-once: An edit raises the generation once, whatever it changes.
    generation-unchanged: An edit that changes nothing does not raise it.
    generation-stale: An edit that expects another generation writes nothing.
    generation-concurrent: Of two edits at the same time that expect the same generation one writes, and the other nothing.
    reread-under-lock: A run reads main again once it has the lock.
    one-content: A run uses the commit that it read under the lock to its end.
    lock-exclusive: One run acts at a time.
    exact-names: A session whose name only begins like an agent's is not the agent's.
    limit-roster-names: Services and sessions that the roster does not have are left alone.
    limit-socket: Sessions on other sockets are left alone.
    limit-holder: Where the server or its own session is not ours, no agent is started.
    limit-identity: A session is ours only with the fleet's identity in it.
    limit-paths: What belongs to an agent lies in folders that only root may write.
    closed-ownership: Where it is not clear whose an agent's session is, nothing of it is changed.
    closed-unmanaged: A session with an agent's name that is not ours is never taken for it.
    closed-path: Where others can write to a folder of ours, nothing in it is changed.
    closed-generation: A merge without a higher generation is not carried out.
    closed-lock: A lock that nobody can read stops a run.
3 Drift decisions:
  agents:
    drift-file-differs: An environment file with other content is drift.
    drift-file-missing: An environment file that is missing is drift.
    drift-file-response: It is shown without a change first, then written as the roster says.
    missing-session: An agent that should run and has no session is drift, and gets one.
    unexpected-session: An agent that runs and should be stopped is drift.
    unexpected-session-response: Only a session that is proved ours is ended.
    disabled-running: An agent that runs and is disabled is drift.
    disabled-wins: An agent that is disabled does not run, whatever its intent is.
    unmanaged: A session that nobody declared is reported, and stays as it is.
    heartbeat-stale: An old heartbeat is no finding.
4 Commands:
  agents:
    status: "`agent status` names each finding, changes nothing and ends with 0."
    doctor: "`agent doctor` also explains each finding, changes nothing and ends with 0."
    verify-ownership: "`agent verify` fails where a session or server is somebody else's."
    verify-drift: "`agent verify` fails where an agent differs."
    verify-unmanaged: "`agent verify` fails where there are sessions that nobody declared."
    verify-read-only: "`agent verify` changes neither the node nor the roster."
    plan-dry-run: A dry run shows files and sessions that would change, and changes none.
    preconditions-first: One unsafe path keeps every agent of the node from being changed.
5 Failures:
  agents:
    partial-projection: Where one file cannot be written, the roster stays as it is, and the next run writes the rest.
    lifecycle-failure: An agent that does not start keeps its files, for people to look at.
    no-secrets: The value of a secret is in no output, record, log or list of processes.
    bounded-diagnostics: A finding has codes and names, and never a value.
