// Applies every resource type and kind of unit to real nodes with a released build, and saves the repository.
// Usage: ROLLCALL_FLEET_MAIN=RELEASE/dist/main.js node --import ./test/support/loader/register.mjs THIS_FILE OUTPUT
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import { bringService, mergeUpgrade, program } from "../../fleet/parcels/upgrade-fleet.ts";

const KEY = readFileSync(new URL("key.pub", import.meta.url), "utf8").trim();

const MINIMAL = `role: host
version: 1
description: Every type with its defaults.
resources:
  - { type: package, name: gyrum-prober }
  - { type: directory, path: /srv/app }
  - { type: file, path: /srv/app/plain, content: "{% not a template %}" }
  - { type: env, path: /srv/app/env, vars: { A: "1" } }
  - { type: systemd_unit, name: gyrum-prober.service, state: started }
  - { type: command, run: touch /srv/app/done, creates: /srv/app/done }
  - { type: user, name: ana }
`;

const FULL = `role: full
version: 3
description: Every type with its other keys.
requires: [host]
risk: safe
on_release: remove
reboot: if-needed
rollout: { parallel: 2, failure_threshold: 0.5, health_wait: 1s, canary: n1, concurrent: true, on_failure: print, hours: Mon-Fri 08:00-17:00 UTC }
resources:
  - { type: package, name: demo-tool, version: "1.10" }
  - { type: package, name: demo-depends, state: absent }
  - { type: user, name: app, system: true, home: /var/lib/app, shell: /bin/sh, groups: [adm], authorized_keys: ["${KEY}"] }
  - { type: user, name: leaver, state: absent }
  - { type: directory, path: /srv/full, mode: "0750", group: app }
  - { type: directory, path: /srv/old, state: absent }
  - { type: file, id: config, path: /srv/full/config, source: config, template: true, mode: "0640", owner: app }
  - { type: file, path: /srv/full/seed, content: seed, create_only: true, only: [n1], confirm: true }
  - { type: file, path: /srv/full/old, state: absent }
  - { type: env, id: env, path: /srv/full/env, mode: "0600", vars: { PORT: 80, ON: true } }
  - { type: env, path: /srv/full/old.env, state: absent }
  - { type: file, path: /etc/systemd/system/full.service, source: full.service }
  - { type: systemd_unit, name: full.service, state: started, enabled: true, unit_file: /etc/systemd/system/full.service, restart_on: [config], reload_on: [env] }
  - { type: command, run: date >>/srv/full/runs, idempotent: false, reason: It counts its runs. }
`;

const NODE = `vars: { port: 8080, on: true, version: 1.10, braces: "{{ kept }}" }
labels: { env: production }
agents: [{ name: scribe, class: writer, launch: { command: exec sleep infinity }, env: { A: b } }]
`;

const fleet = await ParcelFleet.start("digests", 2);
const { repository } = fleet;

async function rollcall(...words) {
  const { code, stdout, stderr } = await repository.rollcall(...words);
  if (code !== 0) throw new Error(`${words.join(" ")}: ${stdout}${stderr}`);
}

try {
  await bringService(fleet, { "2.0.0": program("2.0.0") });
  for (const { name } of fleet.nodes) {
    const path = `roster/nodes/${name}.yaml`;
    repository.write({ [path]: repository.read(path).replace("roles: []", "roles: [full, manual]") + NODE });
  }
  fleet.change({
    "host-roles/host.yaml": MINIMAL,
    "host-roles/full.yaml": FULL,
    "host-roles/full/files/config":
      "{{ node.name }} {{ node.labels.env }} {{ node.vars.port }} {{ node.vars.on }} {{ node.vars.version }} {{ node.vars.braces }}\n",
    "host-roles/full/files/full.service":
      "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n",
    "host-roles/manual.yaml":
      "role: manual\nversion: 1\ndescription: Claimed on n2.\nresources: [{ type: directory, path: /srv/manual }]\n",
  });
  await rollcall("node", "claim", "n2", "role:manual", "--note", "Created by hand.", "--by", "octocat");
  fleet.merge("notice", {
    apply: 'cp "$PAYLOAD/notice" /etc/notice',
    verify: "test -e /etc/notice",
    rollback: "rm /etc/notice",
    payload: { notice: "hello\n" },
  });
  mergeUpgrade(fleet, "2.0.0", program("2.0.0"), { greeting: "hi" });
  await rollcall("reconcile");
  await rollcall("audit");
  repository.git("bundle", "create", resolve(process.argv[2]), "main", "observed", "observed-live");
} finally {
  await fleet.stop();
}
process.exit(0);
