- name: a unit that its package ships, started and enabled
  resources:
    - { type: package, name: demo-service }
    - { type: systemd_unit, name: demo.service, state: started, enabled: true }
  check: ["install package:demo-service", "start+enable systemd_unit:demo.service"]
  then: systemctl is-active demo.service; systemctl is-enabled demo.service
  prints: "active\nenabled\n"

- name: a unit that is not wanted is stopped and disabled
  given: apt-get install -y demo-service; systemctl enable --now demo.service
  resources: [{ type: systemd_unit, name: demo.service, state: stopped, enabled: false }]
  check: ["stop systemd_unit:demo.service"]
  then: systemctl is-active demo.service; systemctl is-enabled demo.service
  prints: "inactive\ndisabled\n"

- name: enabled is not started
  given: apt-get install -y demo-service
  resources: [{ type: systemd_unit, name: demo.service, enabled: true }]
  check: ["enable systemd_unit:demo.service"]
  then: systemctl is-active demo.service
  prints: "inactive\n"

- name: a changed file restarts the unit that says so
  given: apt-get install -y demo-service; systemctl enable --now demo.service; printf 'old\n' >/etc/demo.conf
  resources:
    - { type: file, path: /etc/demo.conf, content: "new\n" }
    - { type: systemd_unit, name: demo.service, state: started, enabled: true, restart_on: ["file:/etc/demo.conf"] }
  check: ["write file:/etc/demo.conf", "start+restart systemd_unit:demo.service"]
  then: ls -A /var/lib/rollcall/pending
  prints: ""

- name: a unit whose own file is part of the role
  resources:
    - type: file
      path: /etc/systemd/system/hello.service
      content: |
        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/bin/true
        [Install]
        WantedBy=multi-user.target
    - {
        type: systemd_unit,
        name: hello.service,
        state: started,
        enabled: true,
        unit_file: /etc/systemd/system/hello.service,
      }
  check: ["write file:/etc/systemd/system/hello.service", "start+enable+restart systemd_unit:hello.service"]
  then: systemctl show -p SubState,NeedDaemonReload hello.service
  prints: "SubState=exited\nNeedDaemonReload=no\n"

- name: an instance of a template is not its template
  given: apt-get install -y demo-service
  resources: [{ type: systemd_unit, name: demo@blue.service, state: started, enabled: true }]
  check: ["start+enable systemd_unit:demo@blue.service"]
  then: ls /etc/systemd/system/multi-user.target.wants
  prints: "demo@blue.service\n"

- name: a masked unit is not unmasked
  given: apt-get install -y demo-service; ln -s /dev/null /etc/systemd/system/demo.service
  resources: [{ type: systemd_unit, name: demo.service, state: started }]
  check: ["error noop systemd_unit:demo.service"]
  outcome: not-converged
  left: ["error noop systemd_unit:demo.service"]

# host-state/5.converged, rollout-model/7.apply-1-verify
- name: a start that succeeds and a service that is gone a moment later
  resources:
    - type: file
      path: /etc/systemd/system/crash.service
      content: "[Service]\nExecStart=/bin/false\n"
    - { type: systemd_unit, name: crash.service, state: started }
  check: ["write file:/etc/systemd/system/crash.service", "start+restart systemd_unit:crash.service"]
  outcome: not-converged
  left: ["start systemd_unit:crash.service"]

- name: a service that cannot start before its environment is there
  given: apt-get install -y demo-service
  resources: [{ type: systemd_unit, name: demo-env.service, state: started }]
  check: ["start systemd_unit:demo-env.service"]
  outcome: failed
  says: unit-failed
  left: ["start systemd_unit:demo-env.service"]
