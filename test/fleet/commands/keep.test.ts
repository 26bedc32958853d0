import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";

const SECRET = "Marked-5ecret-for-keep";
const PLAIN = ["link", "private", "owned", "shared", "setuid", "token", "leaked", "binary", "was-secret", "waits"];

const role = (version: number, { secret = true } = {}) => `role: host
version: ${version}
description: Base.
resources:
  - { type: package, name: demo-tool, version: "1.2" }
  - type: file
    path: /etc/shop.conf
    template: true
    content: |
      name {{ node.name }}
      size 10
  - type: file
    path: /etc/systemd/system/shop.service
    content: "[Service]\\nExecStart=/bin/sleep infinity\\n"
  - { type: systemd_unit, name: shop.service, state: started, restart_on: ["file:/etc/shop.conf"] }
  - { type: directory, path: /srv/later }
  - { type: file, path: /etc/shipped, source: shipped }
  - { type: file, path: /etc/apt/apt.conf.d/90shop, content: "// old\\n" }
  - { type: file, path: /etc/with-secret, content: "key {{ key }}\\n", template: true, mode: "0644" }
${PLAIN.map((name) =>
  name === "was-secret" && secret
    ? '  - { type: file, path: /etc/was-secret, content: "key {{ key }}\\n", template: true, mode: "0644" }\n'
    : `  - { type: file, path: /etc/${name}, content: "old\\n" }\n`,
).join("")}  - { type: file, path: /srv/later/file, content: "old\\n" }
vars: { key: { secret_ref: "env:APP_KEY" } }
`;

let fleet: Fleet;
let repository: FleetRepository;

async function sh(index: number, command: string): Promise<string> {
  const { code, stdout, stderr } = await fleet.nodes[index].exec(command, { timeoutMs: 120_000 });
  expect(code, stderr).toBe(0);
  return stdout;
}

async function succeeds(...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await repository.rollcall(...words);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

async function merge(manifest: string): Promise<void> {
  repository.write({ "host-roles/host.yaml": manifest });
  await succeeds("generation", "bump");
  repository.commit();
}

beforeAll(async () => {
  fleet = await startFleet({ id: "keep", nodes: 2 });
  repository = new FleetRepository(fleet, { APP_KEY: SECRET });
  repository.writeFleet({ host: role(1) });
  repository.write({ "host-roles/host/files/shipped": "old\n", ".gitattributes": "* text=auto\n" });
  repository.commit();
  await succeeds("reconcile");
  await merge(role(2, { secret: false }));
  await succeeds("reconcile");
}, 600_000);
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

describe("keep on real nodes", () => {
  test("adopts content, mode, group and a package version, and the merge restarts nothing on that node", async () => {
    const [first, second] = fleet.nodes.map(({ name }) => name);
    const started = (index: number) => sh(index, "systemctl show -p InvocationID shop.service");
    const before = [await started(0), await started(1)];
    await sh(
      0,
      "sed -i 's/size 10/size 25 {{ x }}/' /etc/shop.conf; chmod 0755 /etc/shop.conf; chgrp adm /etc/shop.conf",
    );
    await sh(0, "apt-get install -qy demo-tool=1.10");
    const stamp = await sh(0, "stat -c '%i %z' /etc/shop.conf");
    expect((await repository.rollcall("audit")).code).toBe(1);

    expect(await succeeds("keep", first, "file:/etc/shop.conf")).toContain(`other nodes will get it too: ${second}`);
    expect(JSON.parse(await succeeds("keep", first, "package:demo-tool", "--json"))).toMatchObject({
      kept: ["version"],
    });
    const plan = JSON.parse(await succeeds("plan", "--json"));
    expect(plan.decisions.map(({ code }) => code)).not.toContain("overwrites");
    expect(plan.units[0].notes).toContain(
      `adopts the manual change of file:/etc/shop.conf on ${first}, where it changes nothing`,
    );
    expect(plan.units[0].groups.filter(({ nodes }) => nodes.includes(first)).flatMap(({ items }) => items)).toEqual([]);

    repository.commit();
    await succeeds("reconcile");
    expect([await started(0), await sh(0, "stat -c '%i %z' /etc/shop.conf")]).toEqual([before[0], stamp]);
    expect(await started(1)).not.toBe(before[1]);
    expect(await sh(1, "cat /etc/shop.conf; stat -c '%a %G' /etc/shop.conf; demo-tool")).toBe(
      `name ${second}\nsize 25 {{ x }}\n755 adm\ndemo-tool 1.10\n`,
    );
    await succeeds("audit");
  });

  test.each([
    ["a link", "/etc/link", "ln -sf /etc/shadow $f", "keep-untrusted"],
    ["a file that others cannot read", "/etc/private", "echo new >$f; chmod 0640 $f", "keep-secret"],
    ["a file of another account", "/etc/owned", "echo new >$f; chown deploy $f", "keep-untrusted"],
    ["a file that a group can write", "/etc/shared", "echo new >$f; chgrp adm $f; chmod 0664 $f", "keep-untrusted"],
    [
      "a file in a directory that others can write",
      "/srv/later/file",
      "echo new >$f; chown deploy /srv/later",
      "keep-un",
    ],
    ["an added setuid bit", "/etc/setuid", "chmod 4755 $f", "keep-untrusted"],
    ["a trust path", "/etc/apt/apt.conf.d/90shop", "echo '// new' >$f", "keep-untrusted"],
    ["a line that looks like a secret", "/etc/token", "echo 'password = hunter2-Xq9' >$f", "keep-secret"],
    ["the value of a secret", "/etc/leaked", `echo 'a b ${SECRET} c' >$f`, "keep-secret"],
    ["a file with a secret", "/etc/with-secret", "echo new >>$f", "keep-secret"],
    ["a file that has held a secret", "/etc/was-secret", "echo new >$f", "keep-secret"],
    ["binary content", "/etc/binary", "printf 'a\\0' >$f", "keep-unsupported"],
    ["line endings that git would convert", "/etc/shipped", "printf 'new\\r\\n' >$f", "CRLF"],
    ["a computed line, with its diff", "/etc/shop.conf", "sed -i 's/^name .*/name x/' $f", "| +name x\n"],
    ["a file that the role does not declare", "/etc/hostname", "true", "keep-nothing"],
  ])("refuses %s, and writes nothing", async (_name, path, edit, text) => {
    await sh(1, `f=${path}; ${edit}`);
    const { code, stdout, stderr } = await repository.rollcall("keep", fleet.nodes[1].name, `file:${path}`);
    expect([code, stdout]).toEqual([2, expect.stringContaining(text)]);
    expect(stdout + stderr).not.toMatch(/hunter2|Marked-5ecret/);
    expect(repository.git("status", "--porcelain", "roster", "host-roles")).toBe("");
  });

  test("refuses an item whose change has not been applied", async () => {
    await sh(0, "echo edited >/etc/waits");
    const manifest = repository.read("host-roles/host.yaml");
    repository.write({ "host-roles/host.yaml": manifest.replace('waits, content: "old', 'waits, content: "newer') });
    const { code, stdout } = await repository.rollcall("keep", fleet.nodes[0].name, "file:/etc/waits");
    repository.write({ "host-roles/host.yaml": manifest });
    await sh(0, "echo old >/etc/waits");
    expect([code, stdout]).toEqual([2, expect.stringContaining("keep-waiting")]);
  });
});
