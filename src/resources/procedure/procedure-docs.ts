import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const PROCEDURE_DOCS: ResourceDocs = {
  example: "",
  verbs: [{ verb: "run", does: "runs the parcel's apply, or its rollback", params: { run: "the text of that step" } }],
  reasons: [
    { codes: ["verify-fails"], severity: "drift", means: "verify does not exit 0, or its fact is another one" },
    { codes: ["payload-missing"], severity: "drift", means: "the node does not have the parcel's payload yet" },
    {
      codes: ["not-verifiable"],
      severity: "warn",
      means: "verify cannot fail, so apply runs once and is not verified",
    },
    { codes: ["to-roll-back"], severity: "drift", means: "apply has run, and the parcel is to be rolled back" },
    { codes: ["verify-passes"], severity: "drift", means: "verify still passes after the rollback" },
    {
      codes: ["verify-unknown"],
      severity: "error",
      means: "the rollback ran, but verify did not end, so its result is unknown",
    },
    NOT_OBSERVED,
  ],
};
