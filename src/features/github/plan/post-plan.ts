import type { ForgeComment } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";

export type PostCommentResult =
  | { readonly kind: "posted"; readonly url: string }
  /** No comment was written, because it is up to date or should not be posted. `why` gives the reason. */
  | { readonly kind: "left"; readonly why: string }
  /** Posting failed. This never fails an otherwise valid plan. */
  | { readonly kind: "failed"; readonly problem: string };

/** Updates the `known` comment in place, or creates a new one if it is null or has been deleted. */
export async function postPlan(
  forge: Forge,
  number: number,
  body: string,
  known: ForgeComment | null,
): Promise<PostCommentResult> {
  if (known?.body === body) return { kind: "left", why: "it is up to date" };
  if (known !== null) {
    const edited = await forge.updateComment(known.id, body);
    if (edited.kind === "ok") return { kind: "posted", url: edited.value.url };
    if (edited.code !== "not-found" && edited.code !== "gone") return failedPosting(edited);
  }
  const made = await forge.createComment(number, body);
  return made.kind === "ok" ? { kind: "posted", url: made.value.url } : failedPosting(made);
}

export function failedPosting({
  code,
  message,
  hint,
}: {
  code: string;
  message: string;
  hint: string;
}): PostCommentResult {
  return { kind: "failed", problem: `${code}: ${message}. ${hint}` };
}
