import { readFileSync, writeFileSync } from "node:fs";
import { expect } from "vitest";
import { BACKUP_SCRIPT } from "../../../../src/shell/backup/backup-script.ts";
import { type Fleet, startFleet } from "../../../fleet/fleet.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { useCheapKey } from "../support/cheap-key.ts";

/** Each call of these programs by the script is logged, and runs /run/fault first. The node has no containers. */
const WRAPPERS = `cd /usr/local/sbin
cat >wrapper <<'END'
#!/bin/sh
call="\${0##*/} $*"
if [ -n "\${RESTORING-}" ]; then
  printf '%s\\n' "$call" | head -n 1 >&7
  [ ! -e /run/fault ] || . /run/fault
fi
exec "/usr/bin/\${0##*/}" "$@"
END
chmod +x wrapper
for program in mv cp restic; do ln -s wrapper $program; done
ln -s /bin/true docker`;

const RESTORE = `cd /; RESTORING=yes setsid -w sh -c '. /root/site.sh; export RESTORING=$$; restore $name' 7>>/run/calls`;

/** A person's restore fetches everything, and the rollback of a closed release only what has changed. */
export type Caller = "restore" | "rollback";

/** A node that runs the backup script without a controller, on a disk that loses what was not flushed. */
export class SwapNode {
  readonly fleet: Fleet;
  readonly node: FleetNode;
  /** The description of the files in the requested snapshot. */
  #wanted = "";

  private constructor(fleet: Fleet) {
    this.fleet = fleet;
    [this.node] = fleet.nodes;
  }

  static async start(id: string, suite: string): Promise<SwapNode> {
    const site = new SwapNode(await startFleet({ id, nodes: 1, suite, disk: "ext4", extraPackages: ["restic"] }));
    writeFileSync(`${site.node.root}/root/site.sh`, readFileSync(new URL("site.sh", import.meta.url)));
    await site.sh(`mkdir -p /var/lib/rollcall/backup; ${WRAPPERS}`);
    writeFileSync(`${site.node.root}/var/lib/rollcall/backup/backup`, BACKUP_SCRIPT);

    await site.sh(`printf 'RESTIC_REPOSITORY=/repos\\nRESTIC_PASSWORD=secret\\n' >/root/env
backup activate /root/env "$(printf 'retention 86400\\nkeep 3\\nstall 30')" n1`);
    await useCheapKey(site.node, "/repos/n1", "secret");
    await site.sh("mv /repos /empty-repos; rmdir /empty-repos/n1/data/*");
    return site;
  }

  exec(script: string) {
    return this.node.exec(`export LC_ALL=C; . /root/site.sh\n${script}`, { timeoutMs: 600_000 });
  }

  async sh(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.exec(script);
    expect(code, `${script}\n${stdout}${stderr}`).toBe(0);
    return stdout.trim();
  }

  /** Fills the storage, saves it, changes it, and leaves the request that this caller would. */
  async arrange(caller: Caller, { empty = ":", filled = ":", changed = ":" } = {}): Promise<void> {
    const save = { restore: "save_and_request $site", rollback: "start_closed" };
    this.#wanted = await this.sh(`set -e; reset; ${empty}; fill; ${filled}; describe
${save[caller]}
migrate; ${changed}; sums $site >/root/owed; sync -f / /data`);
  }

  /** `fault` is shell that runs before each logged call, which it finds in `$call`. */
  restore(fault?: string) {
    const setting = fault === undefined ? "rm -f /run/fault" : `cat >/run/fault <<'END'\n${fault}\nEND`;
    return this.exec(`rm -f /run/calls; ${setting}\n${RESTORE}`);
  }

  async calls(): Promise<string[]> {
    return (await this.sh("cat /run/calls")).split("\n");
  }

  async expectNothingLost(context?: string): Promise<void> {
    expect(await this.sh("list_lost"), context).toBe("");
  }

  /** Runs the restore to its end, and expects the snapshot's files, and no loss. */
  async expectRestored(context = "", fault?: string): Promise<void> {
    const { code, stderr } = await this.restore(fault);
    expect({ code, stderr }, context).toEqual({ code: 0, stderr: "" });
    expect(await this.sh("describe"), context).toBe(this.#wanted);
    expect(await this.sh("find /data -name stage; ls /var/lib/rollcall/pending 2>/dev/null || :"), context).toBe("");
    await this.expectNothingLost(context);
  }
}
