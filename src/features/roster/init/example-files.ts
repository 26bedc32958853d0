/** An example of each kind of file that uses every key, for the reference pages. */
const EXAMPLES = {
  "roster/fleet.yaml": `version: 3
fleet: { id: 7c1f0a3b5d7e9f10, home: acme/fleet }
counters: written
generation: 42
observed_branch: observed
defaults:
  user: deploy
  port: 22
  become: sudo
  connect_timeout: 10s
  step_timeout: 180s
  confirm_wait: 3m
  visit_timeout: 10m
secrets: { env: [HOOK_URL, SHOP_TOKEN], folder: /run/secrets }
rollout: { parallel: 50, failure_threshold: 0.2, health_wait: 10s, heartbeat_stale: 24h, on_failure: rollback }
drift:
  heal: false
  ignore:
    - { host: web-01, resource: "file:/etc/motd", reason: "a trial of ours", until: 2026-12-01T00:00:00Z }
agents: { user: agents, home: /var/lib/rollcall-agents }
signatures: required
ssh_signer: https://ca.example.org/1.0/ssh/sign
shard_size: 10000
notify: { url: { secret_ref: "env:HOOK_URL" }, on: [paused, failed, incident], format: slack }
github: { statuses: true, deployments: false, allow_comments: [restart] }
rehearsal:
  image: "debian:12"
  max_machines: 8
  hosts: [pypi.org]
  controller_address: 192.0.2.5
  secrets: { "age:site_key": tls-key, "env:HOOK_URL": { value: "http://localhost/" } }
  certificates: [host-roles/lb/files/site.crt]
vars: { domain: example.org }
stages:
  - { name: staging, match: ["label:env=staging"], soak: 30m }
  - { name: production, approval: manual }
withdrawn:
  - { parcel: 2026-05-tz, reason: "the zone is set by DHCP now", by: octocat, at: 2026-05-06T10:00:00Z }
`,
  "roster/nodes/web-01.yaml": `name: web-01
class: server
source: cloud
os: linux
address: 203.0.113.10
port: 2222
user: ops
become: sudo
transport: openssh
jump: gate
enabled: true
state: active
aliases: [www]
roles: [shop]
profiles: []
labels: { region: eu }
vars: { workers: "4" }
facts: { os_family: debian, architecture: x86_64 }
machine_id: 5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03
agents:
  - name: scribe
    user: scribe
    class: writer
    runtime: claude
    provider: anthropic
    model: m-1
    enabled: true
    desired_state: running
    launch: { command: "scribe --serve", restart: on-failure }
    env: { LOG: info, TOKEN: { secret_ref: "env:SHOP_TOKEN" } }
declines:
  - { unit: "role:desktop", reason: "no screen", by: octocat, at: 2026-05-06T10:00:00Z }
claims:
  - { unit: "role:shop", digest: 9ab1c0de4f55, note: "set up by hand", by: octocat, at: 2026-05-06T10:00:00Z }
leftovers:
  shop: { "file:/etc/shop/old.conf": keep }
adopt: { reason: "moved here from the trial fleet", by: octocat, at: 2026-05-06T10:00:00Z }
down: { reason: "psu dead", recheck: reachable, by: octocat, since: 2026-05-06T10:00:00Z }
`,
  "host-roles/shop.yaml": `role: shop
version: 3
description: The shop behind the web server.
requires: [web]
mutually_exclusive: [desktop]
mode: enforce
risk: risky
on_release: remove
reboot: never
rollout: { hours: "Mon-Fri 08:00-17:00 Europe/Berlin", parallel: 10, failure_threshold: 0.1, health_wait: 30s, first_install: waves, canary: web-01, concurrent: false, on_failure: rollback }
vars: { port: 8080 }
vars_schema:
  port: { type: integer, minimum: 1, maximum: 65535 }
health:
  - { http_ok: "http://127.0.0.1:8080/" }
drain: { out: touch /run/shop.drained, in: rm -f /run/shop.drained }
resources:
  - { type: package, name: shop, version: present }
  - { type: file, path: /etc/shop.conf, content: "port = {{ port }}\\n", mode: "0640", group: shop }
  - { type: systemd_unit, name: shop.service, state: started, enabled: true }
`,
  "parcels/2026-11-utc/parcel.yaml": `id: 2026-11-utc
title: Clocks run in UTC
kind: command
targets: ["class:server", gate]
apply: timedatectl set-timezone UTC
verify: test "$(readlink /etc/localtime)" = /usr/share/zoneinfo/UTC
rollback: timedatectl set-timezone "$(cat "$STATE/before/etc/timezone")"
backup: [/etc/timezone]
on_failure: rollback
confirm: false
run_as: root
reboot: never
risk: risky
waves: { canary: gate, concurrent: false }
repeat: manual
window: "Sat-Sun 02:00-05:00 Europe/Berlin"
start: on-merge
after: ["role:host"]
supersedes: [2026-05-tz]
shell: sh
payload: {}
`,
  "roster/profiles/api.yaml": `profile: api
node_type: full
runtime: { type: systemd, service: api.service }
install_target: /usr/local/bin/api
data_dir: /var/lib/api
configs: [/etc/api.toml]
version: { command: /usr/local/bin/api --version }
health:
  application: { command: "curl -fsS http://127.0.0.1:8080/health" }
  sync: { command: "curl -fsS http://127.0.0.1:8080/sync" }
  restarts: 3
timeouts: { acquire_artifact: 30m }
vars: { workers: "4" }
keep_backups: 3
`,
  "parcels/api-v1.5.0/parcel.yaml": `id: api-v1.5.0
title: api 1.5.0
kind: upgrade
profile: api
source_version: [v1.4.0, v1.4.1]
binary_name: api
target_version: v1.5.0
target_url: https://downloads.example.org/api-v1.5.0.tar.gz
archive_member: bin/api
target_checksum: sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
state_compatibility: { migration_type: breaking, notes: "a new index" }
recovery_plan: Restore /var/lib/api from the backup of the night before.
acknowledge_state_risk: true
confirm: false
config_changes:
  - { path: /etc/api.toml, template: api.toml, overrides: { workers: "8" } }
strategy: { type: canary, canary_size: 1, batch_size: 5, failure_threshold: 0.1, health_wait: 2m }
start: manual
after: ["role:host"]
supersedes: [api-v1.4.2]
payload: { api.toml: sha256:2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae }
`,
} as const;

export type ExampleFile = keyof typeof EXAMPLES;
export const EXAMPLE_FILES: Readonly<Record<ExampleFile, string>> = EXAMPLES;

export function exampleFile(path: ExampleFile): string {
  return `\`\`\`yaml\n# ${path}\n${EXAMPLES[path]}\`\`\``;
}
