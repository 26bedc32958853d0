import type { NodeOs } from "../model/node/node.ts";

/** The facts about a parcel's targets, which `validate` checks even for a draft. */
export interface TargetFacts {
  /** Each entry of `targets`, with any problem in resolving it. */
  readonly selectors: readonly SelectorFacts[];
  /** All target nodes, without duplicates, in roster order. */
  readonly targets: readonly { readonly name: string; readonly os: NodeOs }[];
  readonly canary: string | null;
}

export interface SelectorFacts {
  readonly written: string;
  /** Why the selector is invalid, or null if it names something in the roster. */
  readonly problem: { readonly message: string; readonly hint: string } | null;
}

/**
 * Everything that a registration gate may know about a parcel. It is gathered in advance, so that gates are pure
 * functions.
 */
export interface GateFacts extends TargetFacts {
  readonly title: string;
  /** The parcel's steps. Empty for kinds of parcel that have none. */
  readonly steps: readonly StepFacts[];
  /** The paths of the shipped files, relative to payload/. */
  readonly payload: ReadonlySet<string>;
}

/** The analysis of a command or path in a parcel's manifest. */
export interface StepFacts {
  /** The location of the step in parcel.yaml. */
  readonly at: ManifestPath;
  readonly field: "apply" | "verify" | "rollback" | "backup";
  readonly text: string;
  readonly shell: "sh" | "bash" | "powershell";
  /** The verdict from `analyzeShellStep` in src/shell-analysis. Checks that rollcall performs itself are always provable. */
  readonly verdict: string;
  readonly provable: boolean;
  /** The reason for the verdict and what to write instead. Both are empty if there is no problem. */
  readonly reason: string;
  readonly hint: string;
  /** The names under `$PAYLOAD/` that the step uses. */
  readonly payload: readonly string[];
  /** The relative paths that the step uses, such as `./install.sh`. */
  readonly relative: readonly string[];
  /** The paths in a user's home directory that the step uses, such as `/home/bob/x`. */
  readonly home: readonly string[];
  /** The programs that the step calls. */
  readonly programs: readonly string[];
}

/** A path of keys from the root of parcel.yaml. */
export type ManifestPath = readonly (string | number)[];

export interface GateFinding {
  readonly at: ManifestPath;
  readonly message: string;
  readonly hint: string;
}

/** A check that a parcel must pass before it is registered. Each gate has its own file and is listed in `index.ts`. */
export interface RegistrationGate<Facts = GateFacts> {
  /** The gate's name in `registration.yaml`, which is also the code of its findings. */
  readonly name: string;
  /** A one-line description for the docs of what the gate blocks. */
  readonly blocks: string;
  /** The `register` flag that bypasses this gate alone, or null if it cannot be bypassed. */
  readonly overrideFlag: string | null;
  check(facts: Facts): readonly GateFinding[];
}
