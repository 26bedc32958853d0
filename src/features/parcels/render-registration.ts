import type { Registration } from "../../desired/parcels/parcel.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { abbreviateList, plural } from "../../kit/text.ts";
import type { Paint } from "../../output/text/colour.ts";
import { diagnosticLines } from "../../output/text/diagnostics.ts";
import { overrideLines } from "../../output/text/overrides.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { renderEdit } from "../../output/text/render-edit.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";

export interface RegisteredParcel {
  readonly id: string;
  readonly registration: Registration;
  /** The name of the signer, or null if no signature was required. */
  readonly signer: string | null;
  readonly generation: number | null;
  readonly writes: readonly FileWrite[];
  readonly warnings: readonly Diagnostic[];
}

/** Renders the result of `register`. Overrides and warnings come first, so that they are not overlooked. */
export function renderRegistration(parcel: RegisteredParcel, paint: Paint): string {
  const { id, registration, signer, generation, writes, warnings } = parcel;
  const { targets } = registration;
  const lines = [
    ...diagnosticLines(warnings, paint),
    `registered ${paint.bold(id)} for ${plural(targets.length, "node")}: ${abbreviateList(targets, 10)}`,
    ...(signer === null ? [] : [`signed by ${escapeUnprintable(signer)}`]),
    renderEdit(generation, writes, paint),
  ];
  return overrideLines(registration.escapes, paint) + lines.join("\n");
}
