import type { DesiredState } from "../../desired/desired-state.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { type RehearsalReport, type RehearsalResult, resultOfPhases } from "../../model/rehearsal/report.ts";
import { type CommandResult, didYouMeanHint, EXIT, refused } from "../../output/result.ts";
import type { RehearsalSources } from "./load-rehearsal.ts";
import type { Machine } from "./plan/machine.ts";
import { isOfficialImage } from "./plan/machine-layout.ts";
import { planRehearsal, type RehearsalPlan } from "./plan/plan-rehearsal.ts";
import { rehearsedContainers, usesContainers } from "./plan/rehearsed-containers.ts";
import { rehearsalJson } from "./rehearsal-json.ts";
import { renderRehearsal } from "./render-rehearsal.ts";
import { dummyValuesOf } from "./run/dummy-values.ts";
import type { DummySecrets, KeptMachines } from "./run/machine-provider.ts";
import { machinesOf, Rehearsal, type RehearsalContext } from "./run/rehearsal.ts";

export interface RehearseOptions {
  readonly keep: boolean;
  readonly fromScratch: boolean;
  readonly trust: boolean;
  /** The nodes to boot even if a similar one is booted. */
  readonly nodes: readonly string[];
  /** The version of rollcall. Another version may install the base differently. */
  readonly version: string;
}

export type RehearsePorts = Omit<RehearsalContext, "dummies" | "prepare"> & { readonly dummyOf: DummySecrets };

export interface RehearsalCommandResult extends CommandResult {
  readonly report?: RehearsalReport;
}

const EXIT_CODES: Readonly<Record<RehearsalResult, number>> = {
  passed: EXIT.ok,
  failed: EXIT.failed,
  inconclusive: EXIT.notObserved,
};

/** A cached base is built again after this time at the latest, so that it has current packages. */
const BASE_LIFETIME_MS = 7 * 24 * 3_600_000;

/** Runs `rehearse`, which tries the working tree on throwaway machines. It exits with 1 if the change fails, and with 4 if that is unclear. */
export async function runRehearse(
  ports: RehearsePorts,
  sources: RehearsalSources,
  options: RehearseOptions,
): Promise<RehearsalCommandResult> {
  const { nodes } = sources.head;
  const named = options.nodes.map((node) => nodes.find(({ name, aliases }) => [name, ...aliases].includes(node))?.name);
  const unknown = options.nodes[named.indexOf(undefined)];
  if (unknown !== undefined) {
    const names = nodes.map(({ name }) => name);
    const hint = didYouMeanHint(unknown, names, [{ do: "list-roster" }] as const);
    return refused({ code: "unknown-node", message: `there is no node ${unknown}`, hint }, EXIT.usage);
  }
  const wanted = named.filter((name) => name !== undefined);
  const { plan: whole, kept } = await planWithKeptMachines(ports, sources, wanted, options);
  if (whole.head.nodes.length === 0) {
    const message = ["no node can be booted.", ...whole.notes].join(" ");
    const hint = "add a Linux node, or set rehearsal.image in roster/fleet.yaml";
    return refused({ code: "nothing-to-rehearse", message, hint }, EXIT.notObserved);
  }

  let images: Promise<string> | undefined;
  const prepareImages = () =>
    (images ??= ports.provider.prepareImages(
      whole.machines.map(({ image }) => image),
      networkPermission(sources, options),
    ));
  const isAllowed = !usesContainers(whole) || (await canRunContainers(ports, whole, kept, prepareImages));
  const { skipped, ...containers } = rehearsedContainers(whole, whole.settings, isAllowed);
  for (const sentence of skipped) ports.announce("base", sentence);
  const plan = { ...whole, ...containers, notes: [...whole.notes, ...skipped] };

  const shapes = sources.real.fleet.rehearsal?.secrets ?? {};
  const dummiesOf = async (state: DesiredState | null) =>
    state === null ? [] : [...(await dummyValuesOf(state, shapes, ports.dummyOf))];
  const baseDummies = await dummiesOf(plan.base);
  const rehearsal = new Rehearsal(plan, {
    ...ports,
    dummies: new Map([...baseDummies, ...(await dummiesOf(plan.head))]),
    prepare: async () =>
      baseKeyOf(ports, sources, plan, [options.version, await prepareImages(), baseDummies, skipped]),
  });
  await (options.keep ? rehearsal.runAndKeep(kept, options) : rehearsal.runAll(options));

  const report: RehearsalReport = {
    result: resultOfPhases(rehearsal.phases),
    machines: plan.machines.map(({ names }) => names[0]),
    alike: plan.alike,
    leftOut: plan.leftOut,
    phases: rehearsal.phases,
    notes: [...sources.notes, ...plan.notes, ...rehearsal.notes],
  };
  return {
    exitCode: EXIT_CODES[report.result],
    document: { ...rehearsalJson(report), kept: rehearsal.isKept },
    text: (paint) => renderRehearsal(report, { isKept: rehearsal.isKept }, paint),
    report,
  };
}

/** Uses the kept machines if they still fit the fleet, and otherwise removes them. */
async function planWithKeptMachines(
  { provider, clock, announce }: RehearsePorts,
  sources: RehearsalSources,
  wanted: readonly string[],
  { keep, fromScratch }: RehearseOptions,
): Promise<{ readonly plan: RehearsalPlan; readonly kept: KeptMachines | null }> {
  const planFor = (names: readonly string[]) => planRehearsal({ ...sources, named: new Set(names), now: clock.now() });
  const kept = keep && !fromScratch ? await provider.findKept() : null;
  if (kept !== null) {
    const plan = planFor([...wanted, ...kept.machines.map(({ names }) => names[0])]);
    if (plan.machines.every((machine) => kept.machines.some((other) => canStandFor(other, machine))))
      return { plan, kept };
    announce("base", "the kept machines no longer fit the roster, and are replaced");
  }

  if (keep) await provider.removeKept();
  return { plan: planFor(wanted), kept: null };
}

function canStandFor(kept: Machine, wanted: Machine): boolean {
  const lists = ["names", "addresses", "hostNames", "sshPorts", "logins", "sysctls"] as const;
  const hasAll = (have: readonly unknown[], want: readonly unknown[]) => want.every((item) => have.includes(item));
  return kept.image === wanted.image && lists.every((list) => hasAll(kept[list], wanted[list]));
}

function networkPermission({ main }: RehearsalSources, { trust }: RehearseOptions): (image: string) => boolean {
  return (image) => trust || isOfficialImage(image) || main?.fleet.rehearsal?.image === image;
}

async function canRunContainers(
  { provider }: RehearsePorts,
  { machines: [machine] }: RehearsalPlan,
  kept: KeptMachines | null,
  prepareImages: () => Promise<string>,
): Promise<boolean> {
  try {
    if (kept === null) await prepareImages();
    return machine !== undefined && (await provider.canRunContainers(machine, kept !== null));
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    // No machine will boot either, which the first phase reports.
    return true;
  }
}

/** Returns a digest of everything that the disks of the base depend on. */
function baseKeyOf(
  { clock }: RehearsePorts,
  { baseFiles, real }: RehearsalSources,
  plan: RehearsalPlan,
  otherInputs: readonly unknown[],
): string {
  const files = baseFiles?.paths.map((path) => [path, baseFiles.read(path)?.sha256]);
  // Kernel settings are covered at each boot, and leave no trace on a disk.
  const machines = plan.base && machinesOf(plan.base, plan.machines).map((machine) => ({ ...machine, sysctls: [] }));
  const period = Math.floor(clock.now().getTime() / BASE_LIFETIME_MS);
  const certificates = real.fleet.rehearsal?.certificates ?? [];
  return sha256Hex(JSON.stringify([period, files, machines, certificates, otherInputs])).slice(0, 20);
}
