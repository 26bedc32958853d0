import { cached } from "../kit/cached.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { readDraft } from "./draft.ts";
import { stageOf } from "./stage-of.ts";

/** The stages of an earlier commit. Nodes go by the names that they had there. */
export interface EarlierStages {
  readonly generation: number;
  hasNode(node: string): boolean;
  /**
   * Returns whether a node was in one of today's stages. A stage with the `match` of one that has gone continues it. Any other
   * new one inherits the last one, whose releases have passed every gate. So does null, which stands for no stages.
   */
  includes(stage: string | null, node: string): boolean;
}

const stagesOfMain = new WeakMap<DesiredFiles, DesiredState["fleet"]["stages"]>();

/** Reads only the roster, and renders nothing. Returns null if fleet.yaml is not valid. */
export function readEarlierStages(files: DesiredFiles, main: DesiredFiles): EarlierStages | null {
  const { fleet, nodes, names } = readDraft(files, []);
  if (fleet === null) return null;

  const { stages, generation } = fleet.value;
  const indexes = new Map(nodes.map(({ stem, value }) => [stem, stageOf(value, stages, names.roles)]));
  const today = cached(stagesOfMain, main, () => readDraft(main, []).fleet?.value.stages ?? []);
  const added = today.filter(({ name }) => !stages.some((other) => other.name === name));
  const current = stages.map(({ name, match }) => {
    const hasGone = !today.some((other) => other.name === name);
    return (hasGone && added.find((other) => String(other.match) === String(match))?.name) || name;
  });

  return {
    generation,
    hasNode: (node) => indexes.has(node),
    includes(stage, node) {
      const index = stage === null ? -1 : current.indexOf(stage);
      return indexes.get(node) === (index === -1 ? Math.max(0, stages.length - 1) : index);
    },
  };
}
