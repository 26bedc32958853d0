import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../../../model/node/probe.ts";
import type { StackPlace } from "../../../model/node/stack-change.ts";
import { defineProbe } from "../../../simulation/assumptions.ts";
import { listForeignContainers } from "../../../simulation/stacks/disown-stack.ts";
import script from "./preview-project.sh";

const PROBE: Probe = { name: "preview", script };

/** The same question about a project whose files rollcall knows, which a simulated node can therefore answer. */
const TAKEOVER_PROBE = defineProbe({
  name: "takeover",
  script,
  simulate: (node, key) => {
    const [stack = ""] = key.split(" ");
    return ["compared", ...listForeignContainers(node, stack).map((id) => `container ${id}`)];
  },
});

/**
 * Asks Compose what `up` would do with a project's own files. `config --hash` cannot tell, because it leaves out the
 * variables of an `env_file`.
 */
export function previewQuery({ name, directory, files, profiles = [] }: StackPlace): ProbeQuery {
  return { probe: PROBE, key: `${name} ,${profiles.join(",")} ,${files.join(",")} ${directory}` };
}

export function takeoverQuery(place: StackPlace): ProbeQuery {
  return { ...previewQuery(place), probe: TAKEOVER_PROBE };
}

/** Returns the containers that Compose would create, replace or remove, or null if it gave no answer. */
export function parsePreview(query: ProbeQuery, facts: Pick<NodeFacts, "probes">): readonly string[] | null {
  const lines = probeAnswerLines(query, facts);
  const containers = lines.flatMap((line) => /^container (.*)/.exec(line)?.[1] ?? []);
  return lines.includes("compared") ? [...new Set(containers)].sort() : null;
}
