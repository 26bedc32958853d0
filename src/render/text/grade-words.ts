import type { Grade } from "../../model/observed/marker.ts";

/** Labels for whether a run changed a node or found it already as declared. */
export const GRADE_WORDS: Readonly<Record<Grade, string>> = {
  transition: "changed",
  "already-true": "already as declared",
};
