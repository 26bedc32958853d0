import { cached } from "../kit/cached.ts";
import { parseJson } from "../kit/parse-json.ts";
import { type Proof, provedResourcesSchema } from "../model/observed/marker.ts";
import { type NodeState, nodeStateSchema } from "../model/observed/node-record.ts";

/** The resource lists that have been read, keyed by their text. An invalid list is null. */
export type SharedResources = Map<string, Proof["resources"] | null>;

/** How `nodeStateText` lays out a list. JSON has no line break within a string, so these cannot be part of one. */
const LIST_START = '\n    "resources": [';
const LIST_END = "\n    ]";

/**
 * Reads a node's state, and parses only those of its resource lists that no other node had. They are most of the file.
 * Returns null if the file is invalid or laid out differently, in which case it must be read as a whole.
 */
export function readStateWithSharedResources(text: string, shared: SharedResources): NodeState | null {
  const [head = "", ...parts] = text.split(LIST_START);
  const ends = parts.map((part) => (part.startsWith("]") ? 1 : part.indexOf(LIST_END) + LIST_END.length));
  const lists = parts.map((part, index) => {
    const list = part.slice(0, ends[index]);
    return cached(shared, list, () => provedResourcesSchema.safeParse(parseJson(`[${list}`)).data ?? null);
  });

  const rest = [head, ...parts.map((part, index) => part.slice(ends[index]))].join(`${LIST_START}]`);
  const state = nodeStateSchema.safeParse(parseJson(rest)).data;
  const proofs = state?.markers.flatMap(({ proved }) => proved ?? []) ?? [];
  if (state === undefined || proofs.length !== lists.length) return null;

  for (const [index, proof] of proofs.entries()) {
    const list = lists[index] ?? null;
    if (list === null || proof.resources.length > 0) return null;
    proof.resources = list;
  }
  return state;
}
