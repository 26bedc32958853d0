import { cached } from "../kit/cached.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import { readDraft } from "./draft.ts";
import { stageOf } from "./stage-of.ts";

/** The stages of an earlier commit. Nodes go by the names that they had there. */
export interface EarlierStages {
  readonly generation: number;
  hasNode(node: string): boolean;
  /**
   * Returns whether a node was in one of today's stages. A stage that has taken the place of another continues it. Any other
   * new one inherits the last one, whose releases have passed every gate. So does null, which stands for no stages.
   */
  includes(stage: string | null, node: string): boolean;
}

const stageNames = new WeakMap<DesiredFiles, readonly string[]>();

/** Reads only the roster, and renders nothing. Returns null if fleet.yaml is not valid. */
export function readEarlierStages(files: DesiredFiles, main: DesiredFiles): EarlierStages | null {
  const { fleet, nodes, names } = readDraft(files);
  if (fleet === null) return null;
  const { stages, generation } = fleet.value;
  const indexes = new Map(nodes.map(({ stem, value }) => [stem, stageOf(value, stages, names.roles)]));
  const today = cached(stageNames, main, () => readDraft(main).fleet?.value.stages.map(({ name }) => name) ?? []);
  const current = stages.map(({ name }, index) => {
    const successor = today.length === stages.length ? today[index] : undefined;
    const isRenamed = !today.includes(name) && !stages.some((other) => other.name === successor);
    return (isRenamed && successor) || name;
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
