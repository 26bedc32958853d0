import type { AnalysedStep } from "./proof.ts";
import { noReferences, type References } from "./references/found.ts";
import { powerShellReferences } from "./references/powershell-references.ts";
import { shellReferences } from "./references/shell-references.ts";

/** What a step needs from outside itself. Each list is sorted and names a thing once. */
export interface StepReferences {
  /** Files of the payload, relative to it: `$PAYLOAD/app.conf` gives `app.conf`. */
  readonly payload: readonly string[];
  /** Relative paths that the step reads and did not write itself. */
  readonly relative: readonly string[];
  /** Paths in somebody's home: `/home/x/…`, `/Users/x/…`, `C:\Users\x\…`. */
  readonly home: readonly string[];
  /** Programs that it calls, builtins of the shell and its own functions apart. */
  readonly programs: readonly string[];
}

/** For the gates of registration (DESIGN §3.3). A step that the shell cannot read refers to nothing. */
export function referencesOf({ text, shell }: AnalysedStep): StepReferences {
  const found = noReferences();
  if (shell === "powershell") powerShellReferences(text, found);
  else shellReferences(text, shell, found);
  return {
    payload: sorted(found.payload),
    relative: sorted(found.relative),
    home: sorted(found.home),
    programs: sorted(found.programs),
  };
}

const sorted = (names: References[keyof References]): string[] => [...names].sort();
