import type { NodeOs } from "../model/node/node.ts";

/** Facts of names alone, which `validate` already checks of a draft. */
export interface TargetFacts {
  /** Each entry of `targets:` with the nodes that it stands for. */
  readonly selectors: readonly SelectorFacts[];
  /** All of them, each once, in roster order. */
  readonly targets: readonly { readonly name: string; readonly os: NodeOs }[];
  readonly canary: string | null;
}

export interface SelectorFacts {
  readonly written: string;
  /** null: it names something that the roster has. */
  readonly problem: { readonly message: string; readonly hint: string } | null;
}

/** All that a gate may know of a parcel. It was read before, so that a gate is a pure function (DESIGN §3.3). */
export interface GateFacts extends TargetFacts {
  readonly title: string;
  /** Empty: its kind has none. */
  readonly steps: readonly StepFacts[];
  /** Files under payload/, by their path from there. */
  readonly payload: ReadonlySet<string>;
}

/** A text of the manifest that runs on a node, or a path there. */
export interface StepFacts {
  /** Where it stands in parcel.yaml. */
  readonly at: ManifestPath;
  readonly field: "apply" | "verify" | "rollback" | "backup";
  readonly text: string;
  readonly shell: "sh" | "bash" | "powershell";
  /** Of `judgeStep` (src/shell-analysis); what rollcall reads itself is provable. */
  readonly verdict: string;
  readonly provable: boolean;
  /** Why, and what to write instead; both empty where there is nothing to say. */
  readonly reason: string;
  readonly hint: string;
  /** Names under `$PAYLOAD/` that it uses. */
  readonly payload: readonly string[];
  /** Relative paths that it uses: `./install.sh`. */
  readonly relative: readonly string[];
  /** Paths in one person's home: `/home/bob/x`. */
  readonly home: readonly string[];
  /** Programs that it calls. */
  readonly programs: readonly string[];
}

/** Keys from the root of parcel.yaml. */
export type ManifestPath = readonly (string | number)[];

export interface GateFinding {
  readonly at: ManifestPath;
  readonly message: string;
  readonly hint: string;
}

/** What must hold before a parcel is registered. One file a gate, listed in `index.ts`. */
export interface Gate<Facts = GateFacts> {
  /** The code of its findings, and its name in `registration.yaml`. */
  readonly name: string;
  /** One line for the docs: what it blocks. */
  readonly blocks: string;
  /** The flag of `register` that lets this gate pass, and no other; null: there is none. */
  readonly overrideFlag: string | null;
  check(facts: Facts): readonly GateFinding[];
}
