import type { DesiredState } from "../desired/desired-state.ts";
import type { Diagnostic } from "../kit/diagnostic.ts";
import { type CommandResult, EXIT, refused } from "../output/result.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Repository } from "../ports/repository.ts";
import { loadState, loadStateWithWarnings } from "./load-state.ts";
import { howToReachMainHint } from "./next-step-to-main.ts";

/** The desired state at the tip of the main branch. */
export interface MergedState {
  readonly branch: string;
  readonly commit: string;
  readonly state: DesiredState;
  readonly files: DesiredFiles;
  readonly warnings: readonly Diagnostic[];
}

/** Fetches and loads the tip of main. Returns a refusal (exit code 2) if main is missing or invalid. `known` is an earlier result, which is reused if main has not moved. */
export async function loadMergedState(
  repository: Repository,
  known?: MergedState,
): Promise<MergedState | CommandResult> {
  const main = await repository.main();
  if (known !== undefined && main?.commit === known.commit) return known;

  const files = main === null ? undefined : await repository.at(main.commit);
  if (main === null || files === undefined) {
    const message = "no main branch was found; rollcall runs only what is merged";
    const way = howToReachMainHint(await repository.status());
    const hint =
      way === null
        ? "commit to the branch main, or fetch origin; to use another branch without a remote: git config init.defaultBranch NAME"
        : `next: ${way}`;
    return refused({ code: "no-main-branch", message, hint }, EXIT.refused);
  }

  const loaded = loadStateWithWarnings(files);
  if (!("exitCode" in loaded)) return { ...main, ...loaded, files };

  const isFixed = !("exitCode" in loadState(await repository.workingTree()));
  const way = isFixed ? howToReachMainHint(await repository.status()) : null;
  if (way === null) return { ...loaded, exitCode: EXIT.refused };

  const message = `the files on ${main.branch} are not valid, and those here are`;
  return refused({ code: "main-invalid", message, hint: `next: ${way}` }, EXIT.refused);
}
