import { contentText } from "../../../src/model/text-content.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { parcelFiles } from "../../support/units/parcel-files.ts";
import { fleetFile, nodeFile } from "../../support/units/upgrade-desk.ts";
import { installed, runs, upgradeFiles } from "../../support/units/upgrade-files.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";
import { unplanned } from "./foresight.ts";
import type { Finding, Searched } from "./search.ts";

const CONFIG = "/etc/api/config.toml";

/** A fleet with parcels, and what the test knows about it without asking rollcall. */
interface ParcelWorld {
  desk: FleetDesk;
  generation: number;
  /** How many more times a parcel's command may run before an operator must approve. */
  allowance: number;
  /** The newest version and config that any upgrade declared. */
  version: string;
  config: string;
}

/** Returns false if the operation does not apply in the current state. */
type Operation = (world: ParcelWorld) => unknown;

function merge(world: ParcelWorld, files: Readonly<Record<string, string>>): void {
  world.desk.earlier ??= world.desk.files;
  world.desk.merge({ ...files, "roster/fleet.yaml": fleetFile(++world.generation) });
}

const addressOf = ({ desk }: ParcelWorld, name: string): string =>
  JSON.parse(desk.files[`roster/nodes/${name}.yaml`]).address;
const nodeAt = (name: string, address: string) => ({
  [`roster/nodes/${name}.yaml`]: nodeFile(name, { address, roles: ["web"] }),
});

function machine(name: string) {
  const node = debianNode({ name });
  runs(node);
  return node;
}

function parcel(targets: readonly string[], steps: object): Operation {
  return (world) => !("parcels/tz/parcel.yaml" in world.desk.files) && merge(world, parcelFiles({ targets, steps }));
}

function upgrade(hasBinary: boolean, hasConfig: boolean): Operation {
  return (world) => {
    const generation = world.generation + 1;
    if (hasBinary) world.version = `v${generation}.0.0`;
    if (hasConfig) world.config = `config ${generation} for ${world.version}`;
    const more = {
      ...(!hasBinary && { target_url: undefined, target_checksum: undefined }),
      ...(hasConfig && { config_changes: [{ path: CONFIG, template: "config" }] }),
    };
    merge(
      world,
      upgradeFiles({
        id: `u${generation}`,
        version: world.version,
        generation,
        more,
        templates: hasConfig ? { config: world.config } : {},
      }),
    );
  };
}

const OPERATIONS = {
  audit: ({ desk }) => desk.audit(),
  "parcel for n1": parcel(["n1"], {}),
  "unprovable parcel": parcel(["n1", "n2"], { verify: "exit 0" }),
  approve: async (world) => {
    world.allowance += 1;
    return (await world.desk.signal("approve-canary", "parcel:tz")).exit === 0;
  },
  "upgrade binary": upgrade(true, false),
  "upgrade config": upgrade(false, true),
  "upgrade both": upgrade(true, true),
  "off or on n2": ({ desk }) => {
    desk.faults = desk.faults.length === 0 ? [{ node: "n2", fault: "unreachable" }] : [];
  },
  "move n1 to new hardware": (world) => {
    if (world.desk.nodes.size > 2) return false;
    world.desk.nodes.set("retired", world.desk.nodes.get("n1")).set("n1", machine("new hardware"));
    return merge(world, nodeAt("n1", "new.example.org"));
  },
  "swap names": (world) => {
    const [one, two] = [world.desk.nodes.get("n1"), world.desk.nodes.get("n2")];
    world.desk.nodes.set("n1", two).set("n2", one);
    merge(world, { ...nodeAt("n1", addressOf(world, "n2")), ...nodeAt("n2", addressOf(world, "n1")) });
  },
} satisfies Record<string, Operation>;

export type ParcelOperation = keyof typeof OPERATIONS;

/** Runs `reconcile`, and checks the invariants. */
async function judgedRun(world: ParcelWorld, path: readonly string[]): Promise<Finding[]> {
  const { desk } = world;
  const before = desk.clone();
  await desk.reconcile();
  desk.earlier = null;
  const operations = desk.sent.flatMap(({ steps }) => steps.flatMap((step) => step.operations));
  world.allowance -= operations.filter((operation) => operation.do === "run-step").length;
  const stopped = desk.sent
    .filter(({ steps }) => steps.some(({ action }) => action === "stop_node"))
    .map(({ node }) => node);
  const upgraded = (await desk.board()).document.units.flatMap(({ unit, applied }) =>
    unit.startsWith("parcel:u") ? applied : [],
  );
  const isBehind = (name: string): boolean => {
    const node = desk.nodes.get(name);
    return (
      installed(node, [world.version]) !== world.version || contentText(node.files.get(CONFIG).content) !== world.config
    );
  };
  const of = (law: Finding["law"], whats: readonly string[]) => whats.map((what) => ({ law, what, path, told: [] }));
  return [
    ...of("foresight", operations.length === 0 ? [] : unplanned((await before.plan()).document, desk.sent)),
    ...of("containment", world.allowance < 0 ? ["a parcel ran on a further machine, and nobody had decided"] : []),
    ...of(
      "containment",
      stopped.filter(isBehind).map((name) => `${name} was restarted with half of an upgrade`),
    ),
    ...of(
      "honesty",
      upgraded.filter(isBehind).map((name) => `${name} is applied without the newest binary and config`),
    ),
  ];
}

/**
 * Tries every sequence of these operations and `reconcile` up to a depth, and checks a run after each one. Stops at the
 * first violation.
 */
export async function searchedParcels(names: readonly ParcelOperation[], depth: number): Promise<Searched> {
  const profile = upgradeFiles()["roster/profiles/api.yaml"];
  const desk = new FleetDesk([], {
    ...fleetFiles([], 1, "site\n"),
    ...nodeAt("n1", "n1.example.org"),
    ...nodeAt("n2", "n2.example.org"),
    "roster/profiles/api.yaml": profile,
  });
  desk.nodes.set("n1", machine("n1")).set("n2", machine("n2"));
  await desk.reconcile();
  const copy = (world: ParcelWorld): ParcelWorld => ({ ...world, desk: world.desk.clone() });
  const queue = [
    { world: { desk, generation: 1, allowance: 1, version: "v1.4.2", config: "peers = 50\n" }, path: [] as string[] },
  ];
  for (const { world, path } of queue) {
    const ran = { world: copy(world), path: [...path, "reconcile"] };
    const findings = await judgedRun(ran.world, ran.path);
    if (findings.length > 0) return { states: queue.length, findings };
    if (path.length === depth) continue;
    if (path.length > 0 && path.at(-1) !== "reconcile") queue.push(ran);
    for (const name of names.filter((one) => one !== path.at(-1))) {
      const next = copy(world);
      if ((await OPERATIONS[name](next)) !== false) queue.push({ world: next, path: [...path, name] });
    }
  }
  return { states: queue.length, findings: [] };
}
