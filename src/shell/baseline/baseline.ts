import type { Baseline, ClosedAddress, HaltedService, StoppedProcess } from "../../model/node/baseline.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import { listStoppedUnits } from "../../simulation/baselines.ts";
import containerFunctions from "../functions/running-containers.sh";
import { RUNNING_UNIT_FUNCTIONS } from "../functions/running-units.ts";
import { renderStoreListeners, STORE_LISTENERS_FUNCTIONS } from "../listeners/listeners.ts";
import { quoteWords } from "../text.ts";
import compareScript from "./compare-baseline.sh";
import storeScript from "./store-baseline.sh";

/** Returns shell that stores a baseline. A failure is ignored, because the backup that follows reports a full disk. */
export function renderStoreBaseline(baseline: Baseline | undefined): string {
  if (baseline === undefined) return "";
  const { name, id, notes, listsAddresses, listeners = [] } = baseline;
  const call = `rc_store_baseline ${quoteWords(name, id, notes.join(" "))} ${listsAddresses}`;
  if (listeners.length === 0) return [containerFunctions, storeScript, call].join("\n");

  const record = `[ -z "$rc_is_new_baseline" ] || ${renderStoreListeners(id, listeners)} 3>&- 9>&-`;
  return [containerFunctions, storeScript, STORE_LISTENERS_FUNCTIONS, call, record].join("\n");
}

/** Reads all stored baselines as `NAME ID NOTE…`. It uses only shell builtins, so it starts no process. */
export const STORED_BASELINES: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "stored-baselines",
    script: `for rc_file in "$rc_state"/baseline-*.notes; do
[ -f "$rc_file" ] && IFS= read -r rc_line <"$rc_file" || continue
rc_file=\${rc_file%.notes}
rc_answer all "\${rc_file##*/baseline-} $rc_line"
done`,
    simulate: ({ baselines }) => [...baselines].map(([name, { id, notes }]) => [name, id, ...notes].join(" ")),
  }),
};

export function readStoredBaseline(name: string, facts: NodeFacts): Pick<Baseline, "id" | "notes"> | null {
  const line = probeAnswerLines(STORED_BASELINES, facts).find((candidate) => candidate.startsWith(`${name} `));
  const [, id, ...notes] = line?.split(" ") ?? [];
  return id === undefined || !/^\w+$/.test(id) ? null : { id, notes: notes.filter((note) => /^\w+:\w+$/.test(note)) };
}

const probe = defineProbe({
  name: "baseline-losses",
  script: [RUNNING_UNIT_FUNCTIONS, compareScript].join("\n"),
  simulate: (node, name) => listStoppedUnits(node, name).map((unit) => `stopped ${unit} -`),
});

/** Asks what the baseline with this name lists, and the node no longer has. */
export function baselineLossesQuery(name: string): ProbeQuery {
  return { probe, key: name };
}

export function readStoppedProcesses(baseline: string, facts: NodeFacts): readonly StoppedProcess[] {
  return probeAnswerLines(baselineLossesQuery(baseline), facts).flatMap((line) => {
    const [, name, stack = "-"] = /^stopped (\S{1,256}) (\S{1,256})$/.exec(line) ?? [];
    return name === undefined ? [] : { name, stack: stack === "-" ? null : stack };
  });
}

/** Returns the units and the services of stacks that someone else has stopped in an orderly way, while no step ran. */
export function readHaltedServices(baseline: Baseline | undefined, facts: NodeFacts): readonly HaltedService[] {
  if (baseline === undefined || readStoredBaseline(baseline.name, facts)?.id !== baseline.id) return [];
  return probeAnswerLines(baselineLossesQuery(baseline.name), facts).flatMap((line) => {
    const [, key, part = ""] = /^halted (\S{1,256})(?: (\S{1,256}))?$/.exec(line) ?? [];
    return key === undefined ? [] : { key, part };
  });
}

export function readClosedAddresses(baseline: string, facts: NodeFacts): readonly ClosedAddress[] {
  return probeAnswerLines(baselineLossesQuery(baseline), facts).flatMap((line) => {
    const [, protocol, address, unit, state] = /^closed (tcp|udp) (\S{1,80}) (\S{1,256}) (\w+)$/.exec(line) ?? [];
    return unit === undefined ? [] : { unit, address: `${address}/${protocol}`, isAssigned: state === "assigned" };
  });
}
