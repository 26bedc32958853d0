import type { Value } from "../../../templates/jinja/value.ts";
/** A value of Ansible's as text, just as it stands; or what it is instead. */
export type AnsibleValue =
  | { readonly kind: "text"; readonly text: string; readonly value: Value }
  | { readonly kind: "list" | "map" | "encrypted"; readonly value: Value };

/** Stands for a value that `ansible-vault` encrypted. */
export const VAULTED: Value = Object.freeze({ secret_ref: "age:vault" });

export interface SyntaxProblem {
  readonly line: number;
}

export type AnsibleVariables = ReadonlyMap<string, AnsibleValue>;

/** What one place of an inventory says of a group; several may speak of the same one. */
export interface InventorySection {
  readonly group: string;
  readonly hosts: readonly {
    readonly name: string;
    readonly port: string | null;
    readonly variables: AnsibleVariables;
  }[];
  readonly children: readonly string[];
  readonly variables: AnsibleVariables;
}

/** A file that belongs to an inventory. */
export interface InventoryFile {
  /** As the caller would type it. */
  readonly path: string;
  readonly text: string;
  /** `group_vars/web/ports.yml` speaks of the group `web`; null: it lists hosts. */
  readonly about: { readonly kind: "group" | "host"; readonly name: string } | null;
  /** Such variables win over those beside the inventory. */
  readonly isBesidePlaybook?: boolean;
}

/** Why a file was not read: stable codes. */
export type UnreadReason = "program" | "plugin" | "encrypted" | "syntax" | "ignored-by-ansible" | "playbook-variables";

export interface UnreadFile {
  readonly path: string;
  readonly reason: UnreadReason;
  readonly line?: number;
}

const VAULT = "$ANSIBLE_VAULT;";

/** A whole file, or one value, that `ansible-vault` encrypted. */
export function isEncrypted(text: string): boolean {
  return text.trimStart().startsWith(VAULT);
}
