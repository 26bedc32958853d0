import type { DriftItem } from "../../model/node/drift-item.ts";
import { itemName } from "../../model/node/resource-name.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";

/** A way to log in to an account that the repository does not declare, or a declared key that sshd refuses. */
export interface UnmanagedLogin {
  readonly account: string;
  readonly text: string;
  readonly nodes: readonly string[];
}

/** Collects the warnings about logins from reports, with the nodes that share each. */
export function unmanagedLogins(
  reports: Iterable<{ readonly items: readonly (DriftItem | RecordedItem)[] }>,
): readonly UnmanagedLogin[] {
  const found = new Map<string, UnmanagedLogin & { readonly nodes: string[] }>();
  for (const { items } of reports) {
    for (const item of items) {
      const text = item.action_to_apply.params?.login;
      if (typeof text !== "string") continue;
      const account = itemName(item);
      const login = found.get(`${account} ${text}`) ?? { account, text, nodes: [] };
      found.set(`${account} ${text}`, login);
      if (login.nodes.at(-1) !== item.host) login.nodes.push(item.host);
    }
  }
  return [...found.values()];
}
