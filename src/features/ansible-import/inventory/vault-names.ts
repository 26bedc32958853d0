import { isMap } from "yaml";
import type { VaultReader } from "../ansible-source.ts";
import { ansibleYamlValue, mapEntries, parseAnsibleYaml } from "./ansible-yaml.ts";
import { type InventoryFile, isEncrypted } from "./inventory.ts";

/** Returns the variable names that a YAML file defines, or null if it is not a variables file. */
export function variableNames(text: string): readonly string[] | null {
  const parsed = parseAnsibleYaml(text);
  if ("line" in parsed || !(isMap(parsed.root) || ansibleYamlValue(parsed.root) === null)) return null;
  return [...mapEntries(parsed.root).keys()];
}

/** Rewrites an encrypted file of variables as if each value were encrypted on its own. Any other text stays as it is. */
export function withVaultNames(path: string, text: string, readVault: VaultReader | undefined): string {
  const names = isEncrypted(text) ? readVault?.(path, text) : null;
  return names ? JSON.stringify(Object.fromEntries(names.map((name) => [name, { __ansible_vault: "" }]))) : text;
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
