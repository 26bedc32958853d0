import type { Grade } from "../../model/observed/marker.ts";

/** What a visit did to a node that has the unit now. */
export const GRADE_WORDS: Readonly<Record<Grade, string>> = {
  transition: "changed",
  "already-true": "already as declared",
};
