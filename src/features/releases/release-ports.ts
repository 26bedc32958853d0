import { readFleet } from "../../desired/draft.ts";
import type { ForgeAnswer, ForgeResponse } from "../../model/github/forge.ts";
import { formatCommand } from "../../model/next-step.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { CommandResult } from "../../output/result.ts";
import type { BranchWriter } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Forge } from "../../ports/forge.ts";
import type { Ports } from "../../workspace/ports.ts";
import { readStoredState } from "../plans/planned-change.ts";
import type { Application } from "./application.ts";
import type { BuildHistory } from "./build-history.ts";

export interface ReleasePorts
  extends Pick<Ports, "repository" | "history" | "commits" | "store" | "simulator" | "signatures" | "clock"> {
  readonly application: Application;
  readonly branches: BranchWriter;
  /** The fleet's repository on GitHub. A dry run never asks for it. */
  readonly openForge: () => Forge;
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** Prints a line of progress. */
  readonly report: (line: string) => void;
}

export interface BuildPorts extends ReleasePorts {
  readonly builds: BuildHistory;
}

/** Reads the present observed state of the fleet with these files. */
export async function readObserved(
  { store }: ReleasePorts,
  { files }: { readonly files: DesiredFiles },
): Promise<ObservedState> {
  const branch = readFleet(files).value?.value.observedBranch;
  return (await readStoredState(branch === undefined ? null : store(branch))).observedState;
}

type Permission = "Contents: write" | "Pull requests: write" | "Actions: read";

export function permissionHint(permission: Permission): string {
  return `the token needs the permission "${permission}" on the fleet's repository, and cannot be the job's own GITHUB_TOKEN`;
}

export async function requireAnswer<Value>(
  request: ForgeResponse<Value> | ForgeAnswer<Value>,
  permission: Permission,
): Promise<Value> {
  const answer = await request;
  if (answer.kind === "ok") return answer.value;

  const { code, message, hint } = answer;
  const isDenied = code === "forbidden" || code === "not-found";
  throw new ReleaseError(`a request to GitHub has failed: ${message}`, {
    code,
    hint: isDenied ? permissionHint(permission) : hint,
  });
}

/** Withholds the diagnostics of an invalid fleet, which name its nodes. */
export function requireValidFleet<Fleet extends object>(fleet: Fleet | CommandResult): Fleet {
  if (!("exitCode" in fleet)) return fleet;
  throw new ReleaseError("the fleet's main branch is missing or not valid", {
    code: "release-fleet",
    hint: `run ${formatCommand("validate")} in a clone of the fleet`,
  });
}
