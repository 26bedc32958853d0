import type { VerificationGrade } from "../../model/observed/marker.ts";

/** Labels for whether a run changed a node or found it already as declared. */
export const GRADE_LABELS: Readonly<Record<VerificationGrade, string>> = {
  transition: "changed",
  "already-true": "already as declared",
};
