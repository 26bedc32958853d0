import type { GateFacts, ManifestPath, StepFacts } from "../../registration/contract.ts";
import { analyzeShellStep } from "../../shell-analysis/analyze-shell-step.ts";
import { referencesOf } from "../../shell-analysis/step-references.ts";
import type { FleetDraft } from "../draft.ts";
import type { Parcel, ParcelSteps } from "./parcel.ts";
import { resolveParcelTargets } from "./targets.ts";

/** Collects the facts about a parcel that the registration checks need, from the repository's files alone. */
export function gateFacts(parcel: Parcel, draft: FleetDraft): GateFacts {
  const { title, change, files } = parcel;
  const names = files.map(({ name }) => name);
  return {
    ...resolveParcelTargets(parcel, draft),
    title,
    // An upgrade has no steps to check, because it runs no user-written commands and rolls back automatically.
    steps: change.kind === "command" ? stepFacts(change) : [],
    payload: new Set(change.kind === "upgrade" ? [...names, change.program] : names),
  };
}

function stepFacts({ shell, apply, verify, rollback, backup }: ParcelSteps): readonly StepFacts[] {
  const judged = (field: "apply" | "verify" | "rollback", text: string): StepFacts => ({
    at: [field],
    field,
    text,
    shell,
    ...analyzeShellStep({ text, field, shell }),
    ...referencesOf({ text, field: "apply", shell }),
  });

  /**
   * Built-in checks and backups are always provable, so only the paths and programs that they refer to are analysed.
   */
  const given = (field: "verify" | "backup", at: ManifestPath, text: string): StepFacts => ({
    at,
    field,
    text,
    shell,
    verdict: "provable",
    provable: true,
    reason: "",
    hint: "",
    ...referencesOf({ text, field: "apply", shell }),
  });

  const reader = (): StepFacts => {
    if (typeof verify === "string") return judged("verify", verify);
    if ("check_file" in verify) return given("verify", ["verify", "check_file", "path"], verify.check_file.path);
    if ("command_output" in verify)
      return given("verify", ["verify", "command_output", "run"], verify.command_output.run);
    if ("service_active" in verify) return given("verify", ["verify"], "systemctl");
    return given("verify", ["verify"], "package_version" in verify ? "dpkg" : "");
  };

  return [
    judged("apply", apply),
    reader(),
    ...(rollback === null ? [] : [judged("rollback", rollback)]),
    ...backup.map((path, index) => given("backup", ["backup", index], path)),
  ];
}
