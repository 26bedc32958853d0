import { directoryOf } from "../../kit/paths.ts";
import { type Account, sharesHome } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { pathInside } from "../paths/canonical-path.ts";
import type { SshLoginSettings } from "./login.ts";

/**
 * Returns the parts of an account that its removal must keep for other resources: `home`, `group`, and the paths of key
 * files.
 */
export function accountPartsToKeep(
  name: string,
  account: Account,
  login: SshLoginSettings,
  context: CompareContext,
): ResourceFinding["params"] {
  const needs = context.needs?.() ?? [];
  const isNeeded = (path: string): boolean =>
    needs.some((need) => need.kind === "path" && pathInside(path, need.name) !== null);
  const kept = [
    ...(isNeeded(account.home) ? ["home"] : []),
    ...(account.group === name && needs.some((need) => need.kind === "group" && need.name === name) ? ["group"] : []),
    ...login.own.map(({ path }) => path).filter(isNeeded),
  ];
  return kept.length === 0 ? {} : { kept };
}

export function removalOperations(
  name: string,
  { params }: ResourceFinding,
  login: SshLoginSettings,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const kept = (params.kept as readonly string[] | undefined) ?? [];
  const removal: NodeOperation = {
    do: "remove-account",
    name,
    ...(kept.includes("home") ? { keepsHomeOpen: true } : {}),
    ...(kept.includes("group") ? { keepsGroup: true } : {}),
  };
  if (sharesHome(name, facts)) return [removal];

  // The key files are removed, so that old keys cannot log in to a later account with the same name.
  const keyFiles = login.own
    .filter(({ path, found }) => (found?.type === "file" || found?.type === "link") && !kept.includes(path))
    .filter(({ path }) => facts.paths.get(directoryOf(path))?.found?.type === "directory");
  return [removal, ...keyFiles.map(({ path }): NodeOperation => ({ do: "remove-file", path }))];
}
