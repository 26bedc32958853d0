import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import portableTools from "../../../src/shell/portable-tools.sh";
import { catalogueContract } from "../../fleet/resources/catalogue-contract.ts";
import type { RoleFleet } from "../../fleet/role-fleet.ts";
import { sshd, startSystem } from "./system.ts";

let host: RoleFleet;

describe("Debian 13 with uutils, sudo-rs and ssh.socket", () => {
  beforeAll(async () => {
    const current = execFileSync(fileURLToPath(new URL("current-uutils.sh", import.meta.url)), { encoding: "utf8" });
    host = await startSystem("uutils", "ubuntu_like");
    cpSync(current.trim(), `${host.node.root}/opt/uutils`, { recursive: true, verbatimSymlinks: true });
    await host.sh("mv /opt/uutils/coreutils /usr/bin/coreutils");
    expect(await host.sh("stat --version")).toMatch(/uutils coreutils\) (?!0\.0\.)/);
  });
  afterAll(() => host?.fleet.stop());

  catalogueContract(() => host);

  it("a step that runs too long reports step-timeout, and one that exits 125 does not", async () => {
    const { repository } = host.fleet;
    const settings = repository.read("roster/fleet.yaml");
    repository.write({ "roster/fleet.yaml": settings.replace("user: ops,", "user: ops, step_timeout: 12s,") });
    const command = { type: "command", id: "slow", creates: "/srv/never", undo: "true" };
    await host.fails([{ ...command, run: "sleep 30" }], "step-timeout");
    await host.fails([{ ...command, run: "sleep 30", user: "ops" }], "step-timeout");
    await host.fails([{ ...command, run: "exit 125" }], "exit status 125");
    await host.applies([]);
    const apply = "test -e /run/quick || sleep 30; touch /srv/slow";
    host.fleet.merge("slow", { apply, verify: "test -e /srv/slow", rollback: "rm -f /srv/slow" });
    expect((await host.rollcall("reconcile")).text).toContain("step-timeout");
    await host.sh("touch /run/quick");
    await host.rollcall("rollout", "retry", "parcel:slow");
    repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace(" step_timeout: 12s,", "") });
    await host.applies([]);
  });

  it("a recursive owner reaches every file, and nothing behind a link", async () => {
    await host.sh("mkdir -p /srv/owned/sub /srv/outside; touch /srv/owned/sub/a; ln -s /srv/outside /srv/owned/link");
    await host.applies([{ type: "directory", path: "/srv/owned", owner: "ops", group: "adm", recurse: true }]);
    expect(await host.sh("stat -c %U:%G /srv/owned/sub/a /srv/outside | xargs")).toBe("ops:adm root:root");
  });

  it("the portable sync wrapper flushes only the named file", async () => {
    const script = `${portableTools}\nPATH=/run/noted; sync /etc/hostname`;
    expect(await host.sh(`mkdir /run/noted; ln -s /usr/bin/echo /run/noted/sync\n${script}`)).toBe("-d /etc/hostname");
  });

  it("a terminal agent starts, and its last output reaches the journal", async () => {
    const settings = host.fleet.repository.read("roster/nodes/n1.yaml");
    const launch = { command: 'read -r word; echo "heard $word"; exit 1', restart: "never" };
    host.fleet.change({ "roster/nodes/n1.yaml": `${settings}agents: ${JSON.stringify([{ name: "echo", launch }])}\n` });
    await host.applies([]);
    // A busy node copies the screen late.
    await host.sh(`printf '#!/bin/sh\\n[ -z "$SERVICE_RESULT" ] || sleep 2\\nexec /usr/bin/systemctl "$@"\\n' >/usr/local/bin/systemctl
chmod +x /usr/local/bin/systemctl`);
    await host.sh("tmux -S /run/rollcall-agents/tmux.sock send-keys -t =echo: hello Enter");
    const logs = async (): Promise<string> => (await host.rollcall("agent", "logs", "n1/echo")).text;
    await expect.poll(logs, { timeout: 60_000, interval: 500 }).toContain("heard hello");
    await host.sh("rm /usr/local/bin/systemctl");
    host.fleet.change({ "roster/nodes/n1.yaml": settings });
    await host.applies([]);
  });

  it("sshd survives a reload, and changes that lock rollcall out are rolled back", async () => {
    await host.applies([
      { ...sshd("MaxAuthTries 5\n"), reloads: ["ssh.service"] },
      { type: "systemd_unit", name: "ssh.service", state: "started" },
    ]);
    await host.fails([sshd("AllowUsers ana\n")], "n1, and was rolled back");
    const { repository } = host.fleet;
    repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace("60s", "5s") });
    await host.fails(
      [{ type: "file", path: "/etc/sudoers-rs", content: "root ALL=(ALL) ALL\n", mode: "0440" }],
      "n1, and was rolled back",
    );
    expect(await host.node.ssh("sudo -n true")).toMatchObject({ code: 0 });
  });

  it("a signed apt repository is accepted only with the right key", async () => {
    const keys = await host.sh(`set -e; export GNUPGHOME=$(mktemp -d); cp -r /srv/apt /srv/signed; cd /srv/signed
for name in vendor other; do gpg -q --batch --passphrase '' --quick-gen-key $name ed25519; gpg -a --export $name; echo @; done
printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" $(sha256sum <Packages | cut -c-64) $(wc -c <Packages) | gpg -u vendor --clearsign >InRelease
gpgconf --kill all`);
    const [right, wrong] = keys.split("@");
    const repository = { type: "package_repository", name: "signed", url: "file:/srv/signed", suites: ["./"] };
    await host.fails([{ ...repository, key: wrong }], /rolled-back.*not signed/);
    await host.applies([{ ...repository, key: right }]);
    expect(await host.sh("apt-cache policy demo-tool")).toContain("/srv/signed");
  });

  it("a ufw rule change that closes port 22 is detected and rolled back", async () => {
    await host.sh(`set -e; sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=/#&/' /etc/default/ufw
ufw logging off; ufw default reject; ufw allow 22/tcp; ufw --force enable`);
    await host.fails(
      [{ type: "line", path: "/etc/ufw/user.rules", match: "--dport 22 ", state: "absent" }],
      "n1, and was rolled back",
    );
    expect(await host.node.ssh("sudo -n ufw status")).toMatchObject({ stdout: expect.stringContaining("22/tcp") });
  });
});
