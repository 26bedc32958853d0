import { contentText } from "../../../src/model/text-content.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { type Answer, FleetDesk } from "../workspace/fleet-desk.ts";

type Settings = Record<string, string>;

/** A role with one file of settings, which the checks of other nodes depend on. */
export interface SiteRole {
  readonly nodes: readonly string[];
  readonly settings?: Settings;
  readonly health?: readonly string[];
  /** Whether it has the secret `PW`, and a service that restarts with its file. */
  readonly hasPassword?: boolean;
  readonly hasService?: boolean;
  readonly resources?: readonly object[];
  readonly keys?: object;
  readonly version?: number;
}

export const WEB = ["w1", "w2", "w3"];
export const DRAIN = { on: ["role:lb"], out: "take out", in: "put back" };

/** A database, three web nodes that check it, and a balancer that checks the site. */
const SITE: Readonly<Record<string, SiteRole>> = {
  db: { nodes: ["db"], settings: { port: "5432", bind: "all" } },
  web: { nodes: WEB, settings: { port: "8080", db: "5432" }, health: ["probe db"] },
  lb: { nodes: ["lb"], settings: { backend: "8080" }, health: ["probe site"] },
};

/** A fleet in memory whose health checks read other nodes, as those of a real site do. */
export class ServedSite {
  readonly desk: FleetDesk;
  readonly roles: Record<string, SiteRole> = {};
  /** The drains and the changes of settings so far, such as `out w1` and `web w1`. */
  readonly events: string[] = [];
  readonly drained = new Set<string>();
  /** Lets a check fail for a reason outside the settings. */
  fails: (check: string, node: string) => boolean = () => false;
  fleet: object;
  nodeKeys: Record<string, object> = {};
  #generation = 0;

  constructor(roles = SITE, fleet: object = {}, spareNodes: readonly string[] = []) {
    this.fleet = fleet;
    this.desk = new FleetDesk([...new Set([...Object.values(roles).flatMap(({ nodes }) => nodes), ...spareNodes])], {});
    this.desk.secrets = { "env:PW": "first-password" };
    for (const [name, node] of this.desk.nodes) this.attach(name, node);
    this.change(roles);
  }

  attach(name: string, node: MemoryNode): void {
    node.program = (_, run) => {
      const [, drained, direction] = /^export NODE='?(\w+)'? .*\n(take out|put back)/.exec(run) ?? [];
      if (direction === "take out") this.drained.add(drained);
      if (direction === "put back") this.drained.delete(drained);
      if (direction) this.events.push(`${direction === "take out" ? "out" : "in"} ${drained}`);

      const check = /probe \w+/.exec(run)?.[0];
      return check && !this.passes(check, name) ? { exitCode: 1, output: "connection refused" } : undefined;
    };
  }

  /** Merges these changes of roles. Settings are added to the present ones. */
  change(changes: Readonly<Record<string, Partial<SiteRole>>> = {}): void {
    for (const [name, more] of Object.entries(changes)) {
      const before = this.roles[name];
      const version = (before?.version ?? 0) + 1;
      this.roles[name] = { ...before, ...more, version, settings: { ...before?.settings, ...more.settings } };
    }

    const fleet = { version: 3, generation: ++this.#generation, secrets: { env: ["PW"] }, ...this.fleet };
    const files = { "roster/fleet.yaml": JSON.stringify(fleet) };
    for (const [name, role] of Object.entries(this.roles)) files[`host-roles/${name}.yaml`] = roleText(name, role);
    for (const name of this.desk.nodes.keys()) {
      const roles = Object.keys(this.roles).filter((role) => this.roles[role].nodes.includes(name));
      const node = { name, class: name[0], address: `${name}.example.org`, roles, ...this.nodeKeys[name] };
      files[`roster/nodes/${name}.yaml`] = JSON.stringify(node);
    }
    this.desk.merge(files);
  }

  release(changes: Parameters<ServedSite["change"]>[0]): Promise<Answer> {
    this.change(changes);
    return this.reconcile();
  }

  reconcile(): Promise<Answer> {
    this.events.length = 0;
    this.desk.sent.length = 0;
    return this.desk.reconcile();
  }

  /** The role and node of each change of settings in the last run. */
  get changes(): string[] {
    return this.desk.sent.flatMap(({ node, steps }) => [
      ...new Set(steps.filter(({ resource }) => /^(file|env):/.test(resource)).map(({ role }) => `${role} ${node}`)),
    ]);
  }

  text(node: string, path: string): string | undefined {
    const entry = this.desk.nodes.get(node)?.files.get(path);
    return entry?.type === "file" ? contentText(entry.content) : undefined;
  }

  /** Reads a role's settings from the machine. */
  settings(role: string, node: string): Settings {
    return JSON.parse(this.text(node, `/etc/${role}.json`) ?? "{}");
  }

  values(role: string, key: string): (string | undefined)[] {
    return this.roles[role].nodes.map((node) => this.settings(role, node)[key]);
  }

  /** Lists the checks that the machines have and that pass, as `NODE ROLE CHECK`. */
  listPassing(): string[] {
    return this.listChecks().filter((entry) => {
      const [node, , ...check] = entry.split(" ");
      return this.passes(check.join(" "), node);
    });
  }

  listChecks(): string[] {
    return Object.keys(this.roles).flatMap((role) =>
      [...this.desk.nodes.keys()].flatMap((node) =>
        (this.settings(role, node).checks?.split(",") ?? []).map((check) => `${node} ${role} ${check}`),
      ),
    );
  }

  passes(check: string, node: string): boolean {
    if (this.fails(check, node)) return false;
    if (check === "probe db") return this.#reachesDatabase(node);
    if (check === "probe peers")
      return this.values("web", "protocol").every(
        (value) => value !== "noisy" || this.settings("web", node).protocol === value,
      );

    const serving = this.roles.web.nodes.filter((name) => !this.drained.has(name));
    if (check === "probe site") return serving.some((name) => this.#serves(name));
    return check !== "probe backends" || serving.every((name) => this.#serves(name));
  }

  #serves(node: string): boolean {
    return this.settings("web", node).port === this.settings("lb", "lb").backend && this.#reachesDatabase(node);
  }

  #reachesDatabase(node: string): boolean {
    const { port, bind } = this.settings("db", "db");
    const isBlocked = this.settings("firewall", "db").blocks === node;
    const hasPassword = this.text(node, "/etc/web.env") === this.text("db", "/etc/db.env");
    const isRunning =
      !this.roles.web.hasService || this.desk.nodes.get(node).runtime.get("web.service")?.activeState === "active";
    return bind === "all" && port === this.settings("web", node).db && !isBlocked && hasPassword && isRunning;
  }
}

function roleText(name: string, role: SiteRole): string {
  const { settings, health = [], hasPassword, hasService, resources = [], keys } = role;
  const path = `/etc/${name}.json`;
  const content = JSON.stringify({ ...settings, ...(health.length > 0 && { checks: health.join() }) });
  const unitFile = `/etc/systemd/system/${name}.service`;
  const service = [
    {
      type: "file",
      path: unitFile,
      content: `[Service]\nExecStart=/bin/${name}\n[Install]\nWantedBy=multi-user.target\n`,
    },
    {
      type: "systemd_unit",
      name: `${name}.service`,
      state: "started",
      unit_file: unitFile,
      restart_on: [`file:${path}`],
      enabled: true,
    },
  ];

  return JSON.stringify({
    resources: [
      { type: "file", path, content, template: false },
      ...(hasPassword ? [{ type: "env", path: `/etc/${name}.env`, vars: { PW: { secret_ref: "env:PW" } } }] : []),
      ...(hasService ? service : []),
      ...resources,
    ],
    health,
    version: role.version,
    ...keys,
  });
}

/** Installs a site. A role with a check comes after what the check needs, in a run of its own. */
export async function installedSite(
  changes: Readonly<Record<string, Partial<SiteRole>>> = {},
  fleet: object = {},
): Promise<ServedSite> {
  const names = [...new Set([...Object.keys(SITE), ...Object.keys(changes)])];
  const roles = Object.fromEntries(
    names.map((name) => [
      name,
      { ...SITE[name], ...changes[name], settings: { ...SITE[name]?.settings, ...changes[name]?.settings } },
    ]),
  );
  const { stages, ...unstaged } = fleet as { stages?: object };
  const unchecked = Object.fromEntries(names.map((name) => [name, { ...roles[name], health: [] }]));

  const site = new ServedSite(unchecked, unstaged);
  for (const answer of [await site.reconcile(), await site.release(roles)])
    if (answer.exit !== 0) throw new Error(answer.text);

  site.fleet = fleet;
  if (stages !== undefined) await site.release({});
  return site;
}
