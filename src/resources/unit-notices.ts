import type { ResourceSpec, Trigger } from "./contract.ts";

/** What a change of this record asks of a unit by `restarts` or `reloads`. */
export function noticeFor(unit: string, { restarts, reloads }: ResourceSpec): Trigger["how"] | null {
  if (restarts?.includes(unit)) return "restart";
  return reloads?.includes(unit) ? "reload" : null;
}

/** The same as entries of `CompareContext.changing`, where the units of other roles find them. */
export function noticeClaims({ id, restarts = [], reloads = [] }: ResourceSpec): readonly string[] {
  return [...restarts.map((unit) => `restart:${unit} ${id}`), ...reloads.map((unit) => `reload:${unit} ${id}`)];
}

export function noticesAmong(
  changing: ReadonlySet<string>,
  unit: string,
): readonly { readonly how: Trigger["how"]; readonly id: string }[] {
  return (["restart", "reload"] as const).flatMap((how) => {
    const prefix = `${how}:${unit} `;
    return [...changing].flatMap((claim) => (claim.startsWith(prefix) ? { how, id: claim.slice(prefix.length) } : []));
  });
}
