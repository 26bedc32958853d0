import { contentText } from "../../../src/model/text-content.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { repositoryPackage } from "../../../src/simulation/packages/package-repository.ts";
import { conffile, unit } from "../embedded/example-packages.ts";
import { MACHINES, type Machine } from "./site.ts";

const daemon = (name: string, files: readonly object[], more = {}) =>
  repositoryPackage({
    name,
    version: "1",
    starts: [`${name}.service`],
    files: [unit(`${name}.service`, `ExecStart=/usr/bin/${name}\nExecReload=/bin/true\n`), ...files],
    ...more,
  });

const PACKAGES = [
  ...["socat", "python3", "python3-psycopg2", "postgresql-client"].map((name) =>
    repositoryPackage({ name, version: "1" }),
  ),
  daemon("haproxy", [conffile("/etc/haproxy/haproxy.cfg", "global\n")]),
  daemon("redis-server", [conffile("/etc/redis/redis.conf", "port 6379\n")]),
  daemon(
    "postgresql",
    [
      unit("postgresql@.service", "ExecStart=/usr/bin/postgres\nExecReload=/bin/true\n"),
      conffile("/etc/postgresql/15/main/pg_hba.conf", "local all postgres peer\n"),
      conffile("/etc/postgresql/15/main/conf.d/.keep", ""),
      conffile("/var/lib/postgresql/15/main/PG_VERSION", "15\n"),
    ],
    { name: "postgresql-15", users: ["postgres"], groups: ["postgres"] },
  ),
];

const SUCCESS = { exitCode: 0, output: "" };
const failure = (output: string) => ({ exitCode: 1, output });

/** The team's machines in memory, with models of HAProxy, of PostgreSQL's login and of the shop. */
export class MemoryMachines {
  readonly nodes = new Map(MACHINES.map((name) => [name, this.#newNode(name)]));
  readonly unreachable = new Set<MemoryNode>();
  readonly #passwords = new Map<MemoryNode, string>();
  /** The servers in maintenance. HAProxy forgets them when it loads its configuration. */
  #drained = { config: "", names: new Set<string>() };

  machine(name: string): Machine {
    const node = this.nodes.get(name);
    return {
      address: `${name}.example.org`,
      ipv4: ipv4Of(name),
      read: async (path) => read(node, path),
      request: async () => this.#pageOf(node),
      starts: async (services) => ({ boot: String(node.boots), services: startsOf(node, services) }),
      hasAccount: async (account) => node.users.has(account),
      cut: async () => void this.unreachable.add(node),
      heal: async () => void this.unreachable.delete(node),
      requireReboot: async () => void Object.assign(node, { rebootRequired: true }),
    };
  }

  balancedServers(): readonly { readonly name: string; readonly node: MemoryNode }[] {
    return this.#servers().filter(({ name }) => !this.#drainedNames().has(name));
  }

  /** Says why a request through the load balancer could fail now, if it has a configuration. */
  findOutages(): readonly string[] {
    if (this.#servers().length === 0) return [];

    const answering = this.balancedServers().filter(({ node }) => !this.unreachable.has(node));
    if (answering.length === 0) return ["no server is in service"];
    return answering.filter(({ node }) => this.#pageOf(node) === null).map(({ name }) => `${name} fails`);
  }

  #newNode(name: string): MemoryNode {
    const files = { "/etc/sudoers.d/README": "", "/usr/local/bin/.keep": "", "/usr/local/sbin/.keep": "" };
    const node = debianNode({ name, repository: PACKAGES, users: ["ops"], files: { ...files, "/opt/.keep": "" } });
    node.program = (_, script) => this.#run(node, script);
    return node;
  }

  #run(node: MemoryNode, script: string) {
    const [, verb] = /lbctl (disable|enable)/.exec(script) ?? [];
    if (verb !== undefined) return this.#setServer(/\bNODE='?([\w-]+)/.exec(script)[1], verb);
    if (script.includes("127.0.0.1:8000")) return this.#pageOf(node) === null ? failure("Empty reply") : SUCCESS;

    if (script.endsWith("postgresql-ensure user")) this.#passwords.set(node, valueIn(script, "PGPASSWORD"));
    if (script.includes("pending_restart")) restartPostgres(node);
    return SUCCESS;
  }

  #setServer(name: string, verb: string) {
    if (!this.#servers().some((server) => server.name === name)) return failure(`web/${name}: No such server.`);
    this.#drainedNames()[verb === "disable" ? "add" : "delete"](name);
    return SUCCESS;
  }

  #drainedNames(): Set<string> {
    const balancer = this.nodes.get("lb-01");
    const config = `${balancer.boots} ${read(balancer, "/etc/haproxy/haproxy.cfg")}`;
    if (config !== this.#drained.config) this.#drained = { config, names: new Set() };
    return this.#drained.names;
  }

  #servers() {
    const lines = read(this.nodes.get("lb-01"), "/etc/haproxy/haproxy.cfg").matchAll(/ server (\S+) ([\d.]+):/g);
    return Array.from(lines, ([, name, address]) => ({ name, node: this.#nodeAt(address) }));
  }

  #nodeAt(address: string): MemoryNode {
    return this.nodes.get(MACHINES.find((name) => ipv4Of(name) === address));
  }

  /** Does what app.py does: it needs its variables, and the password that its database has. */
  #pageOf(node: MemoryNode): string | null {
    if (startsOf(node, ["shop"]).shop === undefined) return null;

    const program = read(node, "/opt/shop/app.py");
    const settings = read(node, "/etc/shop.env") + read(node, "/etc/systemd/system/shop.service");
    const variables = Array.from(program.matchAll(/os\.environ\["(\w+)"\]/g), ([, name]) => name);
    if (variables.some((name) => valueIn(settings, name) === undefined)) return null;
    if (this.#passwords.get(this.#nodeAt(valueIn(settings, "PGHOST"))) !== valueIn(settings, "PGPASSWORD")) return null;

    const page = /page = "(.*)"/.exec(program)?.[1] ?? valueIn(settings, "BANNER");
    return `${page} (release ${/RELEASE = "(.*)"/.exec(program)[1]})`;
  }
}

const ipv4Of = (name: string): string => `192.0.2.${MACHINES.indexOf(name) + 11}`;

const valueIn = (text: string, name: string): string | undefined =>
  new RegExp(`\\b${name}=["']?([^"'\\n]*)`).exec(text)?.[1];

function read(node: MemoryNode, path: string): string {
  const entry = node.files.get(path);
  return entry?.type === "file" ? contentText(entry.content) : "";
}

function findService(node: MemoryNode, service: string) {
  return [...node.runtime].find(([key]) => key.endsWith(`${service}.service`)) ?? [];
}

function startsOf(node: MemoryNode, services: readonly string[]): Record<string, string> {
  const running = services.filter((service) => findService(node, service)[1]?.activeState === "active");
  return Object.fromEntries(running.map((service) => [service, findService(node, service)[1].invocation]));
}

/** Every setting that the team changes needs a restart. */
function restartPostgres(node: MemoryNode): void {
  const [key, runtime] = findService(node, "postgresql@15-main");
  node.runtime.set(key, { ...runtime, invocation: `${runtime.invocation}+` });
}
