# host-state §2–§4, DESIGN §3.2 `systemd_unit`, pitfalls 1–16: what each state of systemd means for each declaration.

# host-state/3.unit-query
- name: fills in what is left out
  declared: { type: systemd_unit, name: caddy.service, state: started, enabled: true }
  record:
    {
      type: systemd_unit,
      id: "systemd_unit:caddy.service",
      name: caddy.service,
      state: started,
      enabled: true,
      restart_on: [],
      reload_on: [],
    }
  facts: { units: { caddy.service: {} } }
  observed:
    {
      active: true,
      enabled: true,
      unit_file_present: true,
      active_state: active,
      sub_state: running,
      unit_file_state: enabled,
    }
  finding: null

# host-state/2.unit-state, host-state/2.unit-enabled, host-state/4.verb-start
- name: down and disabled, to be started and enabled
  declared: { type: systemd_unit, name: caddy.service, state: started, enabled: true }
  facts: { units: { caddy.service: { activeState: inactive, subState: dead, unitFileState: disabled } } }
  observed:
    {
      active: false,
      enabled: false,
      unit_file_present: true,
      active_state: inactive,
      sub_state: dead,
      unit_file_state: disabled,
    }
  finding: { "start: inactive disabled": { enable: true } }
  effects: [enable-unit caddy.service, start-unit caddy.service]

- name: down and enabled, to be started
  declared: { type: systemd_unit, name: caddy.service, state: started, enabled: true }
  facts: { units: { caddy.service: { activeState: inactive, subState: dead } } }
  finding: "start: inactive"
  effects: [start-unit caddy.service]

# host-state/2.unit-enabled, host-state/4.verb-enable
- name: up and disabled, to be enabled
  declared: { type: systemd_unit, name: caddy.service, state: started, enabled: true }
  facts: { units: { caddy.service: { unitFileState: disabled } } }
  finding: "enable: disabled"
  effects: [enable-unit caddy.service]

# host-state/2.unit-state, host-state/4.verb-stop
- name: up and enabled, to be stopped and disabled
  declared: { type: systemd_unit, name: caddy.service, state: stopped, enabled: false }
  facts: { units: { caddy.service: {} } }
  finding: { "stop: active enabled": { enable: false } }
  effects: [stop-unit caddy.service, disable-unit caddy.service]

# host-state/2.unit-enabled, host-state/4.verb-disable
- name: down and enabled, to be disabled
  declared: { type: systemd_unit, name: caddy.service, state: stopped, enabled: false }
  facts: { units: { caddy.service: { activeState: inactive, subState: dead } } }
  finding: "disable: enabled"
  effects: [disable-unit caddy.service]

- name: down and disabled, as declared
  declared: { type: systemd_unit, name: caddy.service, state: stopped, enabled: false }
  facts: { units: { caddy.service: { activeState: inactive, subState: dead, unitFileState: disabled } } }
  finding: null

- name: a state that is not declared is not ours
  declared: { type: systemd_unit, name: caddy.service, enabled: true }
  facts: { units: { caddy.service: { activeState: failed, result: exit-code } } }
  finding: null

- name: nor is an enablement
  declared: { type: systemd_unit, name: caddy.service, state: started }
  facts: { units: { caddy.service: { unitFileState: static } } }
  finding: null

- name: reloading is up
  declared: { type: systemd_unit, name: caddy.service, state: started }
  facts: { units: { caddy.service: { activeState: reloading, subState: reload } } }
  finding: null

- name: (1) a oneshot at work is what was asked for, and not done yet
  declared: { type: systemd_unit, name: migrate.service, state: started }
  facts: { units: { migrate.service: { activeState: activating, subState: start, type: oneshot, activeForMs: null } } }
  observed:
    {
      active: false,
      enabled: true,
      unit_file_present: true,
      active_state: activating,
      sub_state: start,
      unit_file_state: enabled,
    }
  finding: "warn noop: activating"

- name: (1) another unit on its way is not up, and not started again
  declared: { type: systemd_unit, name: db.service, state: started }
  facts: { units: { db.service: { activeState: activating, subState: start, type: notify, activeForMs: null } } }
  finding: "error noop: activating"

- name: (2) what is on its way up is stopped
  declared: { type: systemd_unit, name: db.service, state: stopped }
  facts: { units: { db.service: { activeState: activating, subState: start, type: notify } } }
  finding: "stop: activating"
  effects: [stop-unit db.service]

- name: (2) and so is what systemd tries again and again
  declared: { type: systemd_unit, name: db.service, state: stopped }
  facts: { units: { db.service: { activeState: activating, subState: auto-restart, result: exit-code, restarts: 3 } } }
  finding: "stop: activating"
  effects: [stop-unit db.service]

- name: deactivating is not up
  declared: { type: systemd_unit, name: db.service, state: started }
  facts: { units: { db.service: { activeState: deactivating, subState: stop-sigterm } } }
  finding: "start: deactivating"
  effects: [start-unit db.service]

- name: deactivating is not down either
  declared: { type: systemd_unit, name: db.service, state: stopped }
  facts: { units: { db.service: { activeState: deactivating, subState: stop-sigterm } } }
  finding: "stop: deactivating"
  effects: [stop-unit db.service]

- name: (4) up for a moment, after restarts by systemd, is a crash loop
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { restarts: 4, activeForMs: 80, result: success } } }
  observed:
    {
      active: true,
      enabled: true,
      unit_file_present: true,
      active_state: active,
      sub_state: running,
      unit_file_state: enabled,
      restarts: 4,
    }
  finding: "error noop: crash-loop"

- name: (4) between two attempts too
  declared: { type: systemd_unit, name: api.service, state: started }
  facts:
    {
      units:
        {
          api.service:
            { activeState: activating, subState: auto-restart, result: exit-code, restarts: 4, activeForMs: null },
        },
    }
  observed:
    {
      active: false,
      enabled: true,
      unit_file_present: true,
      active_state: activating,
      sub_state: auto-restart,
      unit_file_state: enabled,
      result: exit-code,
      restarts: 4,
    }
  finding: "error noop: crash-loop exit-code"

- name: (4) up for longer than a start takes, and dying every quarter of a minute
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { restarts: 3, activeForMs: 13000, result: success } } }
  observed:
    {
      active: true,
      enabled: true,
      unit_file_present: true,
      active_state: active,
      sub_state: running,
      unit_file_state: enabled,
      restarts: 3,
    }
  finding: "error noop: crash-loop"

- name: (4) restarts of long ago are history
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { restarts: 4, activeForMs: 600000 } } }
  finding: null

- name: failed is started again, with the reason
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { activeState: failed, subState: failed, result: exit-code } } }
  observed:
    {
      active: false,
      enabled: true,
      unit_file_present: true,
      active_state: failed,
      sub_state: failed,
      unit_file_state: enabled,
      result: exit-code,
    }
  finding: "start: failed exit-code"
  effects: [start-unit api.service]

- name: (5) so is what systemd has given up
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { activeState: failed, subState: failed, result: start-limit-hit } } }
  finding: "start: failed start-limit-hit"
  effects: [start-unit api.service]

- name: failed is stopped
  declared: { type: systemd_unit, name: api.service, state: stopped }
  facts: { units: { api.service: { activeState: failed, subState: failed, result: exit-code } } }
  finding: null

- name: a oneshot that has run is as declared
  declared: { type: systemd_unit, name: migrate.service, state: started, enabled: true }
  facts: { units: { migrate.service: { activeState: inactive, subState: dead, type: oneshot } } }
  finding: null

- name: a oneshot that has not run yet is started
  declared: { type: systemd_unit, name: migrate.service, state: started, enabled: true }
  facts: { units: { migrate.service: { activeState: inactive, subState: dead, type: oneshot, hasRun: false } } }
  finding: "start: inactive"
  effects: [start-unit migrate.service]

- name: a oneshot that stays active
  declared: { type: systemd_unit, name: sysctl.service, state: started }
  facts: { units: { sysctl.service: { subState: exited, type: oneshot, remainAfterExit: true } } }
  finding: null

- name: a oneshot that systemd forgets at once would run on every apply
  declared: { type: systemd_unit, name: migrate.service, state: started }
  facts:
    {
      units:
        {
          migrate.service:
            {
              activeState: inactive,
              subState: dead,
              type: oneshot,
              hasRun: false,
              referenced: false,
              unitFileState: static,
            },
        },
    }
  finding: "error noop: oneshot-leaves-no-trace"

- name: a oneshot that failed
  declared: { type: systemd_unit, name: migrate.service, state: started, enabled: true }
  facts: { units: { migrate.service: { activeState: failed, subState: failed, type: oneshot, result: exit-code } } }
  finding: "start: failed exit-code"
  effects: [start-unit migrate.service]

- name: a condition that was not met says why it is down
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { activeState: inactive, subState: dead, hasRun: false, skipped: true } } }
  finding: "start: inactive condition-not-met"
  effects: [start-unit api.service]

- name: (6) indirect is not enabled
  declared: { type: systemd_unit, name: tftp.service, enabled: true }
  facts: { units: { tftp.service: { unitFileState: indirect } } }
  observed:
    {
      active: true,
      enabled: false,
      unit_file_present: true,
      active_state: active,
      sub_state: running,
      unit_file_state: indirect,
    }
  finding: "enable: indirect"
  effects: [enable-unit tftp.service]

- name: (6) and so it is disabled
  declared: { type: systemd_unit, name: tftp.service, enabled: false }
  facts: { units: { tftp.service: { unitFileState: indirect } } }
  finding: null

- name: enabled until the next boot is not enabled
  declared: { type: systemd_unit, name: api.service, enabled: true }
  facts: { units: { api.service: { unitFileState: enabled-runtime } } }
  finding: "enable: enabled-runtime"
  effects: [enable-unit api.service]

- name: nor is it disabled
  declared: { type: systemd_unit, name: api.service, enabled: false }
  facts: { units: { api.service: { unitFileState: enabled-runtime } } }
  finding: "disable: enabled-runtime"
  effects: [disable-unit api.service]

- name: a linked unit file is not enabled yet
  declared: { type: systemd_unit, name: api.service, enabled: true }
  facts: { units: { api.service: { unitFileState: linked } } }
  finding: "enable: linked"
  effects: [enable-unit api.service]

- name: a linked unit file is disabled, and its link is left alone
  declared: { type: systemd_unit, name: api.service, enabled: false }
  facts: { units: { api.service: { unitFileState: linked } } }
  finding: null

- name: (8) a static unit can never be enabled
  declared: { type: systemd_unit, name: dbus.service, state: started, enabled: true }
  facts: { units: { dbus.service: { unitFileState: static } } }
  finding: "error noop: cannot-be-enabled static"

- name: (8) nor a generated one
  declared: { type: systemd_unit, name: srv.mount, enabled: true }
  facts: { units: { srv.mount: { unitFileState: generated } } }
  finding: "error noop: cannot-be-enabled generated"

- name: (8) nor a transient one
  declared: { type: systemd_unit, name: run-u1.service, enabled: true }
  facts: { units: { run-u1.service: { unitFileState: transient } } }
  finding: "error noop: cannot-be-enabled transient"

- name: (8, 14) nor one without a file
  declared: { type: systemd_unit, name: -.mount, enabled: true }
  facts: { units: { -.mount: { unitFileState: "", fragmentPath: "", type: "" } } }
  finding: "error noop: cannot-be-enabled"

- name: (8) a static unit is disabled
  declared: { type: systemd_unit, name: dbus.service, enabled: false }
  facts: { units: { dbus.service: { unitFileState: static } } }
  finding: null

- name: (8) a static unit whose file changes in this run may have an [Install] then
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Install]\nWantedBy=multi-user.target\n" }]
  changing: ["file:/etc/systemd/system/api.service"]
  declared: { type: systemd_unit, name: api.service, enabled: true }
  facts: { units: { api.service: { unitFileState: static } } }
  finding: "enable: static"
  effects: [enable-unit api.service]

- name: (9) masked can be neither started nor enabled
  declared: { type: systemd_unit, name: foo.service, state: started, enabled: true }
  facts: { units: { foo.service: { loadState: masked, activeState: inactive, subState: dead, unitFileState: masked } } }
  observed:
    {
      active: false,
      enabled: false,
      unit_file_present: true,
      active_state: inactive,
      sub_state: dead,
      unit_file_state: masked,
      load_state: masked,
    }
  finding: "error noop: unit-masked"

- name: (9) masked until the next boot neither
  declared: { type: systemd_unit, name: foo.service, state: started }
  facts: { units: { foo.service: { unitFileState: masked-runtime } } }
  finding: "error noop: unit-masked"

- name: (9) a file that this run writes in /etc counts in place of a mask until the next boot
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\n[Install]\nWantedBy=a.target\n" }]
  changing: ["file:/etc/systemd/system/api.service"]
  declared: { type: systemd_unit, name: api.service, enabled: true }
  facts:
    units:
      api.service:
        { loadState: masked, activeState: inactive, unitFileState: masked-runtime, fragmentPath: /run/systemd/system/api.service }
  finding: "enable: masked-runtime"
  effects: [enable-unit api.service]

- name: (9) a template's file does not end the mask of an instance
  above: [{ type: file, path: /etc/systemd/system/api@.service, content: "[Service]\n[Install]\nWantedBy=a.target\n" }]
  changing: ["file:/etc/systemd/system/api@.service"]
  declared: { type: systemd_unit, name: api@one.service, enabled: true }
  facts:
    units:
      api@one.service:
        { loadState: masked, activeState: inactive, unitFileState: masked-runtime, fragmentPath: /run/systemd/system/api@one.service }
  finding: "error noop: unit-masked"

- name: (9) masked is stopped and disabled
  declared: { type: systemd_unit, name: foo.service, state: stopped, enabled: false }
  facts: { units: { foo.service: { loadState: masked, activeState: inactive, subState: dead, unitFileState: masked } } }
  finding: null

- name: (9) masked while it runs is stopped
  declared: { type: systemd_unit, name: foo.service, state: stopped, enabled: false }
  facts: { units: { foo.service: { loadState: masked, unitFileState: masked } } }
  finding: "stop: active"
  effects: [stop-unit foo.service]

- name: (11) an alias is the unit behind it
  declared: { type: systemd_unit, name: mysql.service, state: started, enabled: true }
  facts:
    {
      units:
        {
          mysql.service:
            { id: mariadb.service, unitFileState: disabled, fragmentPath: /lib/systemd/system/mariadb.service },
        },
    }
  observed:
    {
      active: true,
      enabled: false,
      unit_file_present: true,
      active_state: active,
      sub_state: running,
      unit_file_state: disabled,
      alias_of: mariadb.service,
    }
  finding: "enable: disabled"
  effects: [enable-unit mysql.service]

- name: (12) an instance is never cut at its @
  declared: { type: systemd_unit, name: docker-compose@base.service, state: started, enabled: true }
  facts:
    {
      units:
        {
          docker-compose@base.service:
            {
              activeState: inactive,
              subState: dead,
              unitFileState: disabled,
              fragmentPath: /etc/systemd/system/docker-compose@.service,
            },
        },
    }
  finding: { "start: inactive disabled": { enable: true } }
  effects: [enable-unit docker-compose@base.service, start-unit docker-compose@base.service]

- name: (16) a manager that does not answer says nothing of its units
  declared: { type: systemd_unit, name: agent.service, user: agents, state: started }
  facts: { units: { agents//agent.service: { reachable: false } } }
  observed: { active: null, enabled: null, unit_file_present: null, active_state: unknown }
  finding: "error noop: manager-unreachable"

- name: (16) nor that they are stopped
  declared: { type: systemd_unit, name: agent.service, user: agents, state: stopped, enabled: false }
  facts: { units: { agents//agent.service: { reachable: false } } }
  finding: "error noop: manager-unreachable"

- name: (16) unless something above may bring it up
  above: [{ type: package, name: agents }]
  changing: ["package:agents"]
  declared: { type: systemd_unit, name: agent.service, user: agents, state: started, enabled: true }
  facts: { units: { agents//agent.service: { reachable: false } } }
  finding: { "start: manager-unreachable": { enable: true } }
  effects: [enable-unit agents//agent.service, start-unit agents//agent.service]

- name: a user's unit
  declared: { type: systemd_unit, name: agent.service, user: agents, state: started, enabled: true }
  facts:
    {
      units:
        {
          agents//agent.service:
            { activeState: inactive, subState: dead, fragmentPath: /home/agents/.config/systemd/user/agent.service },
        },
    }
  finding: "start: inactive"
  effects: [start-unit agents//agent.service]

- name: a node without systemd
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { has: [dpkg], units: { api.service: { reachable: false } } }
  finding: "error noop: no-systemd"

- name: a unit without an answer
  declared: { type: systemd_unit, name: api.service, state: started }
  observed: { active: null, enabled: null, unit_file_present: null, active_state: unknown }
  finding: "error noop: not-observed"

- name: a unit that is not there is null, and cannot be started
  declared: { type: systemd_unit, name: api.service, state: started, enabled: true }
  facts:
    {
      units:
        {
          api.service:
            {
              loadState: not-found,
              activeState: inactive,
              subState: dead,
              unitFileState: "",
              fragmentPath: "",
              hasRun: false,
            },
        },
    }
  observed: null
  finding: "error noop: unit-not-found"

- name: a unit that something above may bring
  above: [{ type: package, name: api }]
  changing: ["package:api"]
  declared: { type: systemd_unit, name: api.service, state: started, enabled: true }
  facts:
    {
      units:
        {
          api.service:
            {
              loadState: not-found,
              activeState: inactive,
              subState: dead,
              unitFileState: "",
              fragmentPath: "",
              hasRun: false,
            },
        },
    }
  finding: { "start: not-found": { enable: true } }
  effects: [enable-unit api.service, start-unit api.service]

- name: a unit that is not there is stopped and disabled
  declared: { type: systemd_unit, name: api.service, state: stopped, enabled: false }
  facts:
    {
      units:
        {
          api.service:
            { loadState: not-found, activeState: inactive, subState: dead, unitFileState: "", fragmentPath: "" },
        },
    }
  finding: null

- name: what a package above may start and enable is told to be down
  above: [{ type: package, name: api }]
  changing: ["package:api"]
  declared: { type: systemd_unit, name: api.service, state: stopped, enabled: false }
  facts: { units: { api.service: { loadState: not-found, activeState: inactive, subState: dead, unitFileState: "", fragmentPath: "" } } }
  finding: { "stop: not-found": { enable: false } }
  effects: [stop-unit api.service, disable-unit api.service]

- name: a link may have outlived the file that this run writes again
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\n" }]
  changing: ["file:/etc/systemd/system/api.service"]
  declared: { type: systemd_unit, name: api.service, state: started, enabled: false }
  facts: { units: { api.service: { loadState: not-found, activeState: inactive, subState: dead, unitFileState: "", fragmentPath: "" } } }
  finding:
    "start: not-found restart-due": { restart: true, because: ["file:/etc/systemd/system/api.service"], enable: false }
  effects: [disable-unit api.service, restart-unit api.service, clear-pending api.service]

- name: (9) an empty file masks, until this run writes it
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\n" }]
  changing: ["file:/etc/systemd/system/api.service"]
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { loadState: masked, activeState: inactive, subState: dead, unitFileState: masked } } }
  finding:
    "start: inactive restart-due": { restart: true, because: ["file:/etc/systemd/system/api.service"] }
  effects: [restart-unit api.service, clear-pending api.service]

- name: what the manager refused may have been mended by a run that was cut off
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\n" }]
  declared: { type: systemd_unit, name: api.service, state: started }
  facts:
    units: { api.service: { loadState: bad-setting, activeState: inactive, subState: dead, needDaemonReload: true } }
    pending: { api.service: { how: restart, because: ["file:/etc/systemd/system/api.service"] } }
  finding:
    "start: inactive restart-due daemon-reload-needed":
      { restart: true, because: ["file:/etc/systemd/system/api.service"], daemon_reload: true }
  effects: [restart-unit api.service, clear-pending api.service]

- name: a unit whose file is gone while it runs
  declared: { type: systemd_unit, name: api.service, state: stopped, enabled: false }
  facts: { units: { api.service: { loadState: not-found, unitFileState: "", fragmentPath: "" } } }
  finding: "stop: active"
  effects: [stop-unit api.service]

- name: a unit file that systemd refuses
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { loadState: bad-setting, activeState: inactive, subState: dead } } }
  finding: "error noop: bad-setting"

- name: a unit file that systemd refuses and this run replaces
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\nExecStart=/bin/api\n" }]
  changing: ["file:/etc/systemd/system/api.service"]
  declared: { type: systemd_unit, name: api.service, state: started }
  facts: { units: { api.service: { loadState: bad-setting, activeState: inactive, subState: dead } } }
  finding:
    "start: inactive restart-due": { restart: true, because: ["file:/etc/systemd/system/api.service"] }
  effects: [restart-unit api.service, clear-pending api.service]

# host-state/2.unit-file-asserted
- name: unit_file is asserted
  above: [{ type: package, name: api }]
  declared: { type: systemd_unit, name: api.service, state: started, unit_file: /lib/systemd/system/api.service }
  facts: { units: { api.service: {} }, paths: { /lib/systemd/system/api.service: null } }
  observed:
    {
      active: true,
      enabled: true,
      unit_file_present: false,
      active_state: active,
      sub_state: running,
      unit_file_state: enabled,
    }
  finding: "error noop: unit-file-missing"

# host-state/2.unit-file
- name: unit_file is there
  above: [{ type: package, name: api }]
  declared: { type: systemd_unit, name: api.service, state: started, unit_file: /lib/systemd/system/api.service }
  facts: { units: { api.service: {} }, paths: { /lib/systemd/system/api.service: {} } }
  finding: null

- name: unit_file that the install will bring
  above: [{ type: package, name: api }]
  changing: ["package:api"]
  declared:
    { type: systemd_unit, name: api.service, state: started, enabled: true, unit_file: /lib/systemd/system/api.service }
  facts:
    units:
      {
        api.service:
          { loadState: not-found, activeState: inactive, subState: dead, unitFileState: "", fragmentPath: "" },
      }
    paths: { /lib/systemd/system/api.service: null }
  finding: { "start: not-found": { enable: true } }
  effects: [enable-unit api.service, start-unit api.service]

# host-state/2.unit-name
- name: a unit without its suffix
  declared: { type: systemd_unit, name: caddy, state: started }
  invalid: "name: must be a full unit name such as caddy.service"

- name: a pattern is no unit
  declared: { type: systemd_unit, name: "caddy*.service", state: started }
  invalid: "name: must be a full unit name"

- name: maybe is not true
  declared: { type: systemd_unit, name: caddy.service, enabled: maybe }
  invalid: "enabled: must be true or false"

- name: (12) a template cannot run
  declared: { type: systemd_unit, name: foo@.service, state: started }
  problems: [template-unit]

- name: nothing is declared
  declared: { type: systemd_unit, name: caddy.service }
  problems: [nothing-declared]

# host-state/2.unit-file
- name: unit_file that nobody brings
  declared: { type: systemd_unit, name: api.service, state: started, unit_file: /etc/systemd/system/api.service }
  problems: [broken-unit-file]

# host-state/2.unit-file
- name: unit_file that stands below
  declared: { type: systemd_unit, name: api.service, state: stopped, unit_file: /etc/systemd/system/api.service }
  below: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\n" }]
  problems: [broken-unit-file]

- name: (8) a file of the role without [Install] can never be enabled
  above: [{ type: file, path: /etc/systemd/system/api.service, content: "[Service]\nExecStart=/bin/api\n" }]
  declared: { type: systemd_unit, name: api.service, enabled: true }
  problems: [not-installable]

- name: (8) a file of the role with [Install] can
  above:
    [
      {
        type: file,
        path: /etc/systemd/system/api.service,
        content: "[Service]\nExecStart=/bin/api\n[Install]\nWantedBy=multi-user.target\n",
      },
    ]
  declared: { type: systemd_unit, name: api.service, enabled: true }
  facts: { units: { api.service: {} } }
  finding: null
