import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { specForDigest } from "../../../desired/roles/digest-form.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { parseUnit } from "../../../model/unit.ts";
import { EMPTY_OBSERVED_STATE } from "../../../observed/observed-state.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceType } from "../../../resources/index.ts";
import type { Assignment } from "../../../units/contract.ts";
import { comparedAssignmentsOf, unitsOf } from "../../../units/index.ts";

/** The first release's digests for a unit, and the commit that they were recorded with. */
export interface RecordedDigests {
  readonly commit: string;
  readonly unit: string;
  readonly unitDigest: string;
  readonly targets: readonly { readonly node: string; readonly digest: string }[];
}

/**
 * Translates the first release's digests to current ones. An unknown digest is kept, and then counts as an older
 * version.
 */
export class DigestMap {
  /** Commits whose files could not be read. */
  readonly missing: string[] = [];
  readonly #units = new Map<string, { readonly digest: string; readonly spec: string }>();
  readonly #nodes = new Map<string, string>();

  /** Builds the map by loading each recorded commit and computing its current digests. */
  static async of(
    current: DesiredState,
    recordedDigests: readonly RecordedDigests[],
    stateAt: (commit: string) => Promise<DesiredState | null>,
  ): Promise<DigestMap> {
    const map = new DigestMap();
    for (const [commit, seen] of Map.groupBy(recordedDigests, (digests) => digests.commit)) {
      const state = await stateAt(commit);
      if (state === null) map.missing.push(commit);
      else map.#learn(state, seen);
    }

    // Audits and unmerged applies recorded no commit, and old digests ignored `on_release`, so the current roles take
    // precedence.
    for (const node of current.nodes)
      for (const assignment of comparedAssignmentsOf(node, current).filter(
        ({ unit }) => parseUnit(unit)?.kind === "role",
      ))
        map.#nodes.set(`${assignment.unit} ${legacyNodeDigest(assignment, node)}`, assignment.digest);
    return map;
  }

  unit(old: string): string {
    return this.#units.get(old)?.digest ?? old;
  }

  spec(old: string): string {
    return this.#units.get(old)?.spec ?? old;
  }

  node(unit: string, old: string): string {
    return this.#nodes.get(`${unit} ${old}`) ?? old;
  }

  #learn(state: DesiredState, recordedDigests: readonly RecordedDigests[]): void {
    const byUnit = Map.groupBy(recordedDigests, ({ unit }) => unit);
    for (const { id, digest, spec, targets } of unitsOf(state, EMPTY_OBSERVED_STATE)) {
      const digests = new Map(targets.map((target) => [target.node, target.digest]));
      for (const sighting of byUnit.get(id) ?? []) {
        this.#units.set(sighting.unitDigest, { digest, spec });
        for (const old of sighting.targets) {
          const now = digests.get(old.node);
          if (now !== undefined) this.#nodes.set(`${id} ${old.digest}`, now);
        }
      }
    }
  }
}

/** Computes a role's digest on a node as the first release did. */
function legacyNodeDigest({ resources }: Assignment, node: Node): string {
  const parts = resources.flatMap((resource) => {
    const record = { ...specForDigest(resource.spec), create_only: undefined, reason: undefined };
    if (resource.content === null) return [stableJson(record)];
    return [
      stableJson({ ...record, content: undefined, source: undefined, template: undefined }),
      renderedDigest(resource, node),
    ];
  });
  return sha256Hex(parts.join("\n"));
}

function renderedDigest(resource: DeclaredResource, node: Node): string {
  const binding = { secrets: { valueOf: () => null, hash: () => "" }, node };
  return (resourceType(resource.spec.type).binding?.bind(resource, binding) ?? resource).content?.sha256 ?? "";
}
