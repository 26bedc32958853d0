// Runs the node's script against each kind of repository, with the restic of Debian 13 and of Debian 12.
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { BACKUP_SCRIPT } from "../../../src/shell/backup/backup-script.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { installNodejs } from "../../fleet/install-nodejs.ts";
import { sh } from "../compose/support/docker-node.ts";
import { SCRIPT } from "./support/data-fleet.ts";
import { S3_KEY, serveS3 } from "./support/s3.ts";

const STATE = "/var/lib/rollcall";
const REST = "rest:http://vault.test:8000";
const REST_PASSWORD = "p@ss:w/rd%41";

/** It logs each call, and shortens the wait for a server that restic keeps retrying. */
const WRAPPER = `#!/bin/sh
echo "$1" >>/run/calls
[ "$1" != address ] || exec printenv RESTIC_REPOSITORY
[ ! -f /run/impatient ] || exec timeout 10 /usr/bin/restic "$@"
exec /usr/bin/restic "$@"`;

describe.each(["trixie", "bookworm"] as const)("on %s", (suite) => {
  let fleet: Fleet;
  let node: FleetNode;

  async function run(words: string): Promise<string> {
    const { code, stderr } = await node.exec(`${SCRIPT} ${words}`, { timeoutMs: 280_000 });
    return code === 0 ? "done" : stderr;
  }

  function activate(address: string, variables = ""): Promise<string> {
    const login = `RESTIC_REST_USERNAME=clerk RESTIC_REST_PASSWORD='${REST_PASSWORD}'`;
    writeFileSync(
      `${node.root}/root/env`,
      `RESTIC_REPOSITORY=${address} RESTIC_PASSWORD=first ${login} ${variables}\n`,
    );
    return run("activate /root/env 'retention 86400\nkeep 1\nstall 90' n1");
  }

  const save = (name = "files") => run(`save directory:/srv/${name}`);
  const countSnapshots = async (tags: string) =>
    JSON.parse(await sh(node, `${SCRIPT} restic snapshots --json --tag ${tags}`)).length;

  beforeAll(async () => {
    fleet = await startFleet({ id: `repositories-${suite}`, nodes: 1, suite, extraPackages: ["restic"] });
    [node] = fleet.nodes;
    mkdirSync(`${node.root}${STATE}/backup`, { recursive: true });
    writeFileSync(`${node.root}${STATE}/backup/backup`, BACKUP_SCRIPT);
    writeFileSync(`${node.root}/usr/local/sbin/restic`, WRAPPER, { mode: 0o755 });
    installNodejs(node);
    copyFileSync(new URL("support/repository-server.mjs", import.meta.url), `${node.root}/root/server.mjs`);
    copyFileSync(fleet.keyFile, `${node.root}/root/.ssh/id_ed25519`);
    await sh(
      node,
      `for name in files rest dns; do mkdir -p /srv/$name ${STATE}/data/directory:%srv%$name; done
echo one >/srv/files/note; touch ${STATE}/data/directory:%srv%files/declared
for name in rest dns; do
  echo "writer $name.service" >${STATE}/data/directory:%srv%$name/declared
  systemd-run -q -u $name node /root/server.mjs $name 'clerk:${REST_PASSWORD}'
  until [ -f /srv/$name/log ]; do sleep 0.2; done
done
rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 >/etc/resolv.conf
echo 'vault.test ${node.hostKey.type} ${node.hostKey.base64}' >/root/.ssh/known_hosts
printf 'Host vault\\nHostName vault.test\\nKexAlgorithms curve25519-sha256\\n' >/root/.ssh/config`,
    );
  });
  afterAll(() => fleet?.stop());

  it.each([
    ["sftp:deploy@127.0.0.1:backups", "", "known_hosts lacks the host key"],
    ["sftp://unknown@vault/backups", "", "refuses root's SSH key"],
    ["sftp://deploy@vault:23/backups", "", "server cannot be reached"],
    ["sftp:deploy@vault:/usr/backups", "", "permissions refuse"],
    [REST, "RESTIC_REST_PASSWORD=wrong", "credentials under env"],
    [`${REST}/broken`, "", "an error of its own"],
    ["rest:http://vault.test:8001", "", "server cannot be reached"],
    ["rest:https://vault.test:8000", "", "no TLS certificate"],
    ["https://vault.test/backups", "", "does not accept the repository's address"],
    ["rclone:remote:backups", "", "is not installed"],
  ])("a failure to open %s names its cause", async (address, variables, cause) => {
    await sh(node, "touch /run/impatient");
    const result = await activate(address, variables);
    expect(result, await sh(node, `rm /run/impatient; cat ${STATE}/backup/errors`)).toContain(cause);
  });

  it("a wrong key for S3 is named, and the right one creates the repository", async () => {
    const address = await serveS3(node);
    expect(await activate(address, "AWS_ACCESS_KEY_ID=backup AWS_SECRET_ACCESS_KEY=wrong")).toContain("credentials");
    expect(await activate(address, `AWS_ACCESS_KEY_ID=backup AWS_SECRET_ACCESS_KEY=${S3_KEY}`)).toBe("done");
  });

  it("no repository is created below a disk that is not mounted", async () => {
    await sh(node, "mkdir /mnt/usb; ln -s /mnt/usb /backups; echo 'usb /mnt/usb/ tmpfs noauto' >>/etc/fstab");
    await sh(node, "echo '[Mount]' >/etc/systemd/system/mnt-nas.mount");
    for (const address of ["/mnt/usb", "local:/backups/restic", "/mnt/nas/restic"])
      expect(await activate(address)).toMatch(/below \/mnt\/(usb|nas), which is not mounted/);
    expect(await sh(node, "find /mnt -mindepth 1")).toBe("/mnt/usb");

    await sh(node, "mount /mnt/usb");
    expect(await activate("/backups")).toBe("done");
  });

  it("a backup opens the repository no more often than it must", async () => {
    await sh(node, 'while [ -n "$(find /srv/files -cmin -1.1)" ]; do sleep 1; done; rm /run/calls');
    expect(await save()).toBe("done");
    const calls = await sh(node, "grep -v version /run/calls | xargs");
    expect(calls).toBe(`snapshots backup tag${suite === "bookworm" ? " snapshots" : ""}`);
  });

  it("a disk that has returned to an earlier image takes no backup, but a lost result does no harm", async () => {
    await sh(node, `cp -a ${STATE}/data /root/image`);
    expect(await save()).toBe("done");
    await sh(node, `cp /root/image/*files/saved ${STATE}/data/*files/`);
    expect(await save()).toBe("done");

    await sh(node, `cp -a /root/image/. ${STATE}/data`);
    for (const _night of [1, 2]) expect(await save()).toContain("later backups than this disk knows of");
    expect(await countSnapshots("complete")).toBe(3);
    expect([await run("accept directory:/srv/files"), await save()]).toEqual(["done", "done"]);
  });

  it("a new password opens the repository without trying the other keys", async () => {
    expect(await activate("/backups", "RESTIC_PASSWORD=second")).toBe("done");
    // restic gives up at a key that it cannot parse.
    await sh(node, "for n in $(seq 200); do echo $n >/backups/n1/keys/$(echo $n | sha256sum | cut -c 1-64); done");
    expect(await save()).toBe("done");
  });

  it("an SFTP address without a path means the home directory, unless 0.7.0 has used the root", async () => {
    expect([await activate("sftp:deploy@vault:"), await save("dns")]).toEqual(["done", "done"]);
    await sh(node, `mv ~deploy/n1 /n1; rm ${STATE}/backup/env ${STATE}/backup/settings`);
    expect(await activate("sftp:deploy@vault:")).toBe("done");
    expect([await countSnapshots("complete"), await sh(node, "ls ~deploy")]).toEqual([1, ""]);
  });

  it.each([
    ["b2:bucket", "b2:bucket:/n1"],
    ["b2:bucket:path", "b2:bucket:path/n1"],
    ["gs:bucket:/", "gs:bucket:/n1"],
    ["azure:container/", "azure:container:/n1"],
    ["swift:container:", "swift:container:/n1"],
    ["sftp:vault:/", "sftp:vault:/n1"],
  ])("the repository below %s is %s", async (declared, address) => {
    const script = `echo RESTIC_REPOSITORY=${declared} >${STATE}/backup/env; ${SCRIPT} restic address; rm ${STATE}/backup/env`;
    expect(await sh(node, script)).toBe(address);
  });

  it("a locked bucket takes backups, and keeps no lock", async () => {
    expect([await activate(`${REST}/locked`), await save()]).toEqual(["done", "done"]);
    expect(await sh(node, `${SCRIPT} restic list locks --no-lock`)).toBe("");
    expect(await sh(node, `${SCRIPT} restic dump latest --tag complete /srv/files/note`)).toBe("one");
  });

  it("a stall that cuts the repository off ends, and names that cause", async () => {
    expect(await activate(REST)).toBe("done");
    expect(await save("rest")).toContain("stopped answering when the writers stalled");
    expect(await countSnapshots("complete")).toBe(0);
  });

  it("the node's own DNS server is saved while it stalls, and while it is stopped", async () => {
    expect([await save("dns"), await run("hand-over '' directory:/srv/dns")]).toEqual(["done", "done"]);
    await sh(node, "! systemctl is-active dns || exit 1; touch /run/impatient");
    expect(await save()).toContain("cannot resolve the name");
    await sh(node, "rm /run/impatient; echo 127.0.0.1 vault.test >>/etc/hosts");
    expect(await countSnapshots("complete")).toBe(2);
  });

  it("a lock from before a boot is removed, and the process that now has its number gets no signal", async () => {
    const cutPower = () => node.kill().then(() => node.start());
    const skipTo = (pid: number) => `until true & [ $! -ge ${pid} ]; do wait; done`;
    await cutPower();
    expect(await activate("/var/restic")).toBe("done");
    const pid = await sh(
      node,
      `${skipTo(2000)}
mkfifo /run/endless; ${SCRIPT} restic backup --stdin <>/run/endless >/dev/null 2>&1 &
until ls /var/restic/n1/locks | grep -qxE '.{64}'; do sleep 0.2; done
kill -9 $!; echo $!`,
    );

    await cutPower();
    await sh(node, `${skipTo(Number(pid) - 10)}\nfor n in $(seq 20); do sleep 900 >/dev/null 2>&1 & done`);
    expect(await save()).toBe("done");
    expect(await sh(node, `cat /proc/${pid}/comm; ls /var/restic/n1/locks`)).toBe("sleep");
  });
});
