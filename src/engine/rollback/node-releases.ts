import type { Node } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { ownerOf } from "../../model/unit.ts";
import { rollbacksByUnit, secretsCommitOf } from "../../plan/rollback/rollback-log.ts";
import { newestFirst, type PastVersion, versionHistory } from "../../plan/rollback/version-history.ts";
import { wasRolledBack } from "../../plan/rollout/rolled-back-visits.ts";
import { attemptedVersion, rulesKey } from "../../plan/waves/role-versions.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { RollbackFleet } from "./rollback-request.ts";

/** The version of a role that a node runs, or was getting when its last visit ended. */
export interface NodeRelease {
  readonly node: Node;
  readonly marker: Marker;
  readonly current: PastVersion;
  /** The commit whose secrets the node has. */
  readonly secrets: string;
  /** The versions that it has verified, newest first. */
  readonly history: readonly PastVersion[];
}

/** Reads from the logs and from git what the nodes of one role run, and what they ran before. */
export class NodeReleases {
  readonly all: readonly NodeRelease[];
  readonly #unit: string;
  readonly #fleet: RollbackFleet;
  readonly #rules = new Map<string, Promise<string>>();

  constructor(unit: string, fleet: RollbackFleet) {
    const { state, observedState } = fleet;
    this.#unit = unit;
    this.#fleet = fleet;
    const histories = versionHistory(observedState.rollouts, unit);
    const rollbacks = rollbacksByUnit(observedState).get(unit) ?? [];
    this.all = state.nodes.flatMap((node) => {
      const marker = observedState.states.get(node.name)?.markers.find((one) => one.unit === unit);
      if (marker === undefined || marker.result === "released" || !assignmentIn(state, unit, node.name)) return [];
      const verified = verifiedVersion(marker);
      const current = this.#unfinished(node, marker) ?? verified;
      if (current === null) return [];
      const history = [
        ...(verified === null ? [] : [verified]),
        ...newestFirst([node.name, ...node.aliases].flatMap((one) => histories.get(one) ?? [])),
      ];
      return { node, marker, current, history, secrets: secretsCommitOf(current, rollbacks) ?? current.commit };
    });
  }

  /** Returns the version before the node's current one, and the first visit with the current one. A rotated secret makes no new version. */
  async predecessorOf(
    release: NodeRelease,
  ): Promise<{ readonly version: PastVersion; readonly first: PastVersion } | null> {
    const { current, history } = release;
    let first = current;
    for (const version of history) {
      const hasSameResources =
        version.digest === current.digest || (await this.#digestAt(version.commit, release)) === current.digest;
      const isSame =
        hasSameResources && (await this.#rulesAt(version.commit)) === (await this.#rulesAt(current.commit));
      if (!isSame) return { version, first };
      first = version;
    }
    return null;
  }

  /** Returns a key of the resources and rules that a commit declares for the node, or undefined if it does not give it the role. */
  async declaredAt(commit: string, release: NodeRelease): Promise<string | undefined> {
    const digest = await this.#digestAt(commit, release);
    return digest && `${digest} ${await this.#rulesAt(commit)}`;
  }

  /** Returns the same key for what the node runs. */
  async running({ current }: NodeRelease): Promise<string> {
    return `${current.digest} ${await this.#rulesAt(current.commit)}`;
  }

  #rulesAt(commit: string): Promise<string> {
    return cached(this.#rules, commit, () => this.#fleet.commits.rulesOf(commit, ownerOf(this.#unit)).then(rulesKey));
  }

  /** The digest is rendered with the secrets that the node has now. */
  async #digestAt(commit: string, { node, secrets }: NodeRelease): Promise<string | undefined> {
    const state = await this.#fleet.commits.load(commit, this.#unit, undefined, secrets);
    if (state === null) throw unreadableVersion(this.#unit, commit);
    return [node.name, ...node.aliases].map((name) => assignmentIn(state, this.#unit, name)).find(Boolean)?.digest;
  }

  #unfinished({ name }: Node, marker: Marker): PastVersion | null {
    const { observedState } = this.#fleet;
    if (marker.digest === marker.proved?.digest || wasRolledBack(name, marker, observedState)) return null;
    const attempt = attemptedVersion(name, marker, observedState);
    if (!attempt?.commit) return null;
    return { commit: attempt.commit, unitDigest: attempt.digest, digest: marker.digest, at: marker.at };
  }
}

function verifiedVersion({ proved }: Marker): PastVersion | null {
  if (!proved?.commit) return null;
  return { commit: proved.commit, unitDigest: proved.unit_digest, digest: proved.digest, at: proved.at };
}

export function unreadableVersion(unit: string, commit: string): ExpectedError {
  return new ExpectedError(`${unit} cannot be read from commit ${commit.slice(0, 12)} of main's history`, {
    code: "unreadable-version",
    hint: "fetch the whole history of main; if it was rewritten, merge a correction instead",
  });
}
