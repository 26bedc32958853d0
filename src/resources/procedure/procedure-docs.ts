import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const PROCEDURE_DOCS: ResourceDocs = {
  example: "",
  verbs: [{ verb: "run", does: "runs the parcel's apply", params: { run: "the text of apply" } }],
  reasons: [
    { codes: ["verify-fails"], severity: "drift", means: "verify does not exit 0, or its fact is another one" },
    { codes: ["payload-missing"], severity: "drift", means: "the node does not have the parcel's payload yet" },
    {
      codes: ["not-verifiable"],
      severity: "warn",
      means: "verify cannot fail, so apply runs once and is not verified",
    },
    NOT_OBSERVED,
  ],
};
