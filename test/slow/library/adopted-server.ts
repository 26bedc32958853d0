import { cpSync } from "node:fs";
import { afterAll, beforeAll, expect } from "vitest";
import { parse } from "yaml";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import type { Said } from "../../fleet/role-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { type Part, type ServersInUse, startServersInUse } from "../server-in-use/server-in-use.ts";

type Variables = Record<string, unknown>;

const FLEET_FILE = `version: 3
generation: 1
counters: derived
defaults: { confirm_wait: 90s }
rollout: { health_wait: 300ms, health_timeout: 10s }
secrets: { env: [RIGHT, WRONG, ODD] }
`;

export const SECRETS = { RIGHT: "crm-password", WRONG: "another-password", ODD: "it's `a` \\1 $HOME :name" };

/** Prints what a refused role must leave alone. */
const FINGERPRINT = `find /etc /usr/local /var/lib/dpkg/status -type f -printf '%p %C@\\n' | sort | sha256sum
systemctl show -p InvocationID docker postgresql@17-main ssh.socket`;

/** A server in use, and a fleet that gives it roles of the library. It exists while the enclosing suite runs. */
export class AdoptedServer {
  fleet: ServersInUse;
  node: FleetNode;
  repository: FleetRepository;
  roles: string[] = [];
  vars: Variables = {};
  /** The account as which rollcall logs in. */
  user = "ops";

  constructor(id: string, parts?: readonly Part[], packages?: readonly string[]) {
    beforeAll(async () => {
      this.fleet = await startServersInUse({ id, parts, packages });
      [this.node] = this.fleet.nodes;
      this.repository = new FleetRepository(this.fleet, SECRETS);
      cpSync("library", `${this.repository.directory}/host-roles`, { recursive: true });
    });
    afterAll(async () => {
      this.repository?.remove();
      await this.fleet?.stop();
    });
  }

  sh(script: string): Promise<string> {
    return sh(this.node, `cd /\n${script}`);
  }

  async rollcall(...words: string[]): Promise<Said> {
    const { code, stdout, stderr } = await this.repository.rollcall(...words);
    return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
  }

  /** Commits the roles and variables, and applies them. */
  apply(vars: Variables = {}): Promise<Said> {
    this.vars = { ...this.vars, ...vars };
    const node = { user: this.user, roles: this.roles, vars: this.vars, facts: { codename: "trixie" } };
    this.repository.writeFleet({ host: "role: host\ndescription: Base.\nresources: []\n" }, () => node);
    this.repository.write({ "roster/fleet.yaml": FLEET_FILE });
    if (this.repository.git("status", "--porcelain") !== "") this.repository.commit();
    return this.rollcall("apply");
  }

  async applies(vars: Variables = {}): Promise<string> {
    const { code, text } = await this.apply(vars);
    expect(code, text).toBe(0);
    return text;
  }

  /** Takes the roles off and deletes the files that they leave, so that the next apply is a first one again. */
  async forget(paths = ""): Promise<void> {
    const { roles } = this;
    [this.roles, this.vars] = [[], {}];
    await this.applies();
    await this.sh(`rm -rf ${paths}`);
    this.roles = roles;
  }

  /** Expects a refusal before any change. Then adds the variables that it prints, or runs its command. */
  async followsRefusal(message: string, vars: Variables = {}): Promise<void> {
    // The lockout guard of an earlier change removes its unit a moment after that run has ended.
    await this.sh("while ls /etc/systemd/system/rollcall-undo-*.service; do sleep 0.2; done 2>/dev/null");
    const before = await this.sh(FINGERPRINT);
    const { code, text } = await this.apply(vars);
    expect(text, text).toContain(message);
    expect(code).toBe(1);
    expect(await this.sh(FINGERPRINT)).toBe(before);
    const [, printed = "{}"] = /add to the variables: (\{.*?\}) \(the role takes/.exec(text) ?? [];
    for (const [name, value] of Object.entries<object>(parse(printed)))
      this.vars[name] = addTo(this.vars[name] as object, value);
    const [, command] = /un on the node: `(.*?)`/.exec(text) ?? [];
    if (command !== undefined) await this.sh(command);
  }

  /** Expects `check` to report what a script has done, and `apply` to restore what `query` printed before. */
  async repairs(script: string, message: string, query: string): Promise<void> {
    const before = await this.sh(query);
    await this.#reports(script, message);
    expect((await this.node.exec(query)).stdout.trim()).not.toBe(before);
    await this.applies();
    expect(await this.sh(query)).toBe(before);
  }

  /** Expects `check` and `apply` to name a cause that the role does not remove. */
  async namesCause(script: string, message: string, cure: string): Promise<void> {
    await this.#reports(script, message);
    const applied = await this.apply();
    await this.sh(cure);
    expect(applied).toEqual({ code: 1, text: expect.stringContaining(message) });
    await this.applies();
  }

  async #reports(script: string, message: string): Promise<void> {
    await this.sh(script);
    expect.soft(await this.rollcall("check")).toEqual({ code: 1, text: expect.stringContaining(message) });
  }
}

function addTo(present: object | undefined, added: object): unknown {
  if (typeof present !== "object") return added;
  return Array.isArray(present) ? present.concat(added) : { ...present, ...added };
}

/** Returns a script that makes a program load an edited file, and then puts the file back. */
export function loadEdited(path: string, expression: string, load: string): string {
  return `cp -p ${path} /root/original; sed -i '${expression}' ${path}; ${load}; sleep 0.1; cp /root/original ${path}`;
}
