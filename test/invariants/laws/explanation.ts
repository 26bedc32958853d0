import type { ChangeRequest } from "../../../src/model/node/node-operation.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import type { ChangeResult } from "../../../src/ports/transport.ts";
import { secretOn } from "./world/programs.ts";
import type { World } from "./world/world.ts";

/** Checks the explanation law for one command. */
export class Explanation {
  readonly #breaches: string[] = [];
  /** The failures whose logs a node has saved, as `UNIT NODE`. */
  readonly #saved = new Set<string>();
  readonly #mayHoldUnknownValue: boolean;

  constructor({ nodes, declared, secret }: World) {
    const hasSecret = [...nodes.values()].some((node) =>
      Object.keys(declared.roles).some((role) => secretOn(node, role)),
    );
    this.#mayHoldUnknownValue = !secret.isGiven || (declared.encrypted === undefined && hasSecret);
  }

  answered(node: string, { failureLogs, rollBack }: ChangeRequest, answer: ChangeResult): void {
    if (answer.kind !== "changed") return;
    const isSaved = failureLogs?.isDue || answer.steps.some(({ state }) => state === "failed");
    for (const unit of isSaved ? (failureLogs?.units ?? []) : []) this.#saved.add(`${unit} ${node}`);
    if (answer.undo !== null && rollBack !== undefined && !this.#saved.has(`${rollBack} ${node}`))
      this.#breaches.push(`${rollBack} was rolled back on ${node} before its logs were saved`);
  }

  /** `isRun` says that the command is one that prints failures. */
  breaches({ told }: World, isRun: boolean): string[] {
    const text = told?.result?.text(PLAIN).replace(/\s+/g, " ") ?? "";
    const isOffered = [...this.#saved].some((failure) => text.includes(`rollcall logs ${failure} --failed`));
    // Other commands quote what earlier runs have recorded.
    const isWithheld = this.#saved.size > 0 && text.includes("output withheld");
    return [
      ...this.#breaches,
      ...(isRun && this.#saved.size > 0 && !isOffered ? ["a run has failed, and prints no command for its logs"] : []),
      ...(isWithheld && !this.#mayHoldUnknownValue ? ["output is withheld without a true reason"] : []),
    ];
  }
}
