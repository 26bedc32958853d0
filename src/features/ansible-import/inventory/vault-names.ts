import { isMap } from "yaml";
import { isList, isMap as isValueMap } from "../../../templates/jinja/value.ts";
import type { VaultNames, VaultReader } from "../ansible-source.ts";
import { ansibleYamlValue, mapEntries, parseAnsibleYaml } from "./ansible-yaml.ts";
import { type InventoryFile, isEncrypted } from "./inventory.ts";

/** Returns the variable names that a YAML file defines, or null if it is not a variables file. */
export function variableNames(text: string): VaultNames | null {
  const parsed = parseAnsibleYaml(text);
  if ("line" in parsed || !(isMap(parsed.root) || ansibleYamlValue(parsed.root) === null)) return null;
  return new Map(
    [...mapEntries(parsed.root)].map(([name, node]) => {
      const value = ansibleYamlValue(node);
      if (typeof value === "boolean") return [name, "boolean"];
      if (isList(value)) return [name, "list"];
      return [name, isValueMap(value) ? "map" : "text"];
    }),
  );
}

/** Rewrites an encrypted file of variables as if each value were encrypted on its own. Any other text stays as it is. */
export function withVaultNames(path: string, text: string, readVault: VaultReader | undefined): string {
  const names = isEncrypted(text) ? readVault?.(path, text) : null;
  if (!names) return text;
  return JSON.stringify(Object.fromEntries([...names].map(([name, kind]) => [name, { __ansible_vault: kind }])));
}

/** Describes the variables in a result of `withVaultNames` that are no text, such as `db (a map)`. */
export function describeStructuredNames(rewritten: string): readonly string[] {
  const entries = rewritten.matchAll(/"([^"]+)":\{"__ansible_vault":"(map|list|boolean)"\}/g);
  return [...entries].map(([, name, kind]) => `${name} (a ${kind})`);
}

/** Applies `withVaultNames` to the `group_vars` and `host_vars` files of an inventory. */
export function inventoryWithVaultNames(
  files: readonly InventoryFile[],
  readVault: VaultReader | undefined,
): readonly InventoryFile[] {
  return files.map((file) =>
    file.about === null ? file : { ...file, text: withVaultNames(file.path, file.text, readVault) },
  );
}
