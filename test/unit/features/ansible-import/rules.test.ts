import { expect, it } from "vitest";
import { imported } from "./imported.ts";

const NOTIFYING = "{ copy: dest=/etc/app.conf content=a, notify: restart app }";

it("a handler whose state is a variable restarts the unit that a task starts with a computed state", () => {
  const { on, tasks } = imported([NOTIFYING, `service: { name: app, state: "{{ wanted | default('started') }}" }`], {
    "roles/app/defaults/main.yml": "how: restarted",
    "roles/app/handlers/main.yml": "- { name: restart app, service: 'name=app state={{ how }}' }",
  });
  expect(tasks.map(({ status }) => status)).toEqual(["translated", "translated", "translated"]);
  expect(on("a")).toMatchObject([{ restarts: ["app.service"] }, { name: "app.service", state: "started" }]);
});

it("a restart of a unit that is declared as stopped becomes a command", () => {
  const { on } = imported([NOTIFYING, "service: name=app state=stopped"], {
    "roles/app/handlers/main.yml": "- { name: restart app, service: name=app state=restarted }",
  });
  expect(on("a").at(-1)).toMatchObject({
    run: expect.stringContaining("restart app.service"),
    run_on: ["file:/etc/app.conf"],
  });
});

it("a computed state of cron selects the command on each node", () => {
  const { on } = imported([`cron: { name: a, job: b, state: "{{ 'present' if wanted else 'absent' }}" }`], {
    "roles/app/defaults/main.yml": "wanted: true",
    "host_vars/b.yml": "wanted: false",
  });
  expect(on("a")).toMatchObject([{ unless: expect.stringMatching(/^crontab/) }]);
  expect(on("b")).toMatchObject([{ unless: expect.stringMatching(/^! crontab/) }]);
});

it("an assertion fails the role only on the nodes where it is false", () => {
  const { on } = imported(["assert: { that: [level > 1, level < 9], fail_msg: too low }"], {
    "roles/app/defaults/main.yml": "level: 2",
    "host_vars/b.yml": "level: 1",
  });
  expect(on("a")).toEqual([]);
  expect(on("b")).toMatchObject([{ run: expect.stringMatching(/too low.*exit 1/), idempotent: false }]);
});

it("each part of a map from a vars plugin becomes a secret", () => {
  const { tasks, secrets } = imported([`copy: { dest: /a, content: "{{ store.db }} {{ store['api-user'] }}" }`], {
    "vars_plugins/store.py": "",
  });
  expect(tasks).toMatchObject([{ status: "translated" }]);
  expect(secrets.map(({ name }) => name)).toEqual(["store_db", "store_api_user"]);
});

it("a fact that is set only if it is undefined becomes the default of that variable", () => {
  const { text } = imported(["{ set_fact: { tools: [git] }, when: tools is not defined }", "apt: name={{ tools }}"]);
  expect(text).toContain("vars:\n  tools: [git]\n");
});

it("a loop over a group reads the variables of each host", () => {
  const { on } = imported(
    [`file: { path: "/{% for h in groups.web %}{{ hostvars[h].n }}{% endfor %}", state: directory }`],
    {
      hosts: "[web]\na n=1\nb n=2\n",
    },
  );
  expect(on("b")).toMatchObject([{ path: "/12" }]);
});

it.each([
  ["public keys", "keys/b.pub", "translated"],
  ["a private key", "keys/b.key", "untranslated"],
])("the lookup of a computed name in a directory with %s", (_title, other, status) => {
  const { tasks, text } = imported(
    [`{ copy: { dest: /a, content: "{{ lookup('file', 'keys/' + item) }}" }, loop: [a.pub] }`],
    {
      "roles/app/files/keys/a.pub": "first",
      [`roles/app/files/${other}`]: "second",
    },
  );
  expect(tasks).toMatchObject([{ status }]);
  expect(text.includes("second")).toBe(status === "translated");
});

it("every firewall command needs a new connection to confirm it, and enabling is rolled back", () => {
  expect(imported(["ufw: state=enabled policy=deny"]).on("a")).toMatchObject([
    { confirm: true, undo: "ufw disable" },
    { confirm: true },
  ]);
});

it("extract reads a variable of those hosts that are asked for, although others lack it", () => {
  const { on } = imported(
    [`file: { path: "/{{ groups.db | map('extract', hostvars, 'n') | join }}", state: directory }`],
    {
      hosts: "[web]\na\n[db]\nc n=3\nb n=2\n",
    },
  );
  expect(on("a")).toMatchObject([{ path: "/32" }]);
});
