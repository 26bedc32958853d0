import type { AnalysedStep } from "./analyze-shell-step.ts";
import { type CollectedReferences, noReferences } from "./references/found.ts";
import { powerShellReferences } from "./references/powershell-references.ts";
import { collectShellReferences } from "./references/shell-references.ts";

/** The external files and programs that a step uses. Each list is sorted and has no duplicates. */
export interface StepReferences {
  /** The payload files that the step uses, as relative paths: `$PAYLOAD/app.conf` gives `app.conf`. */
  readonly payload: readonly string[];
  /** The relative paths that the step reads without having written them. */
  readonly relative: readonly string[];
  /** The paths inside a user's home directory, such as `/home/x/…`, `/Users/x/…` or `C:\Users\x\…`. */
  readonly home: readonly string[];
  /** The programs that the step calls, excluding shell builtins and its own functions. */
  readonly programs: readonly string[];
}

/**
 * Returns the files and programs that a step uses, for the registration checks. A step with a syntax error yields none.
 */
export function referencesOf({ text, shell }: AnalysedStep): StepReferences {
  const found = noReferences();
  if (shell === "powershell") powerShellReferences(text, found);
  else collectShellReferences(text, shell, found);
  return {
    payload: sorted(found.payload),
    relative: sorted(found.relative),
    home: sorted(found.home),
    programs: sorted(found.programs),
  };
}

const sorted = (names: CollectedReferences[keyof CollectedReferences]): string[] => [...names].sort();
