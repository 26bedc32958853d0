import type { TemplateValue } from "../../../templates/jinja/value.ts";
/** The value of an Ansible variable. Scalars also keep their original text. */
export type AnsibleValue =
  | { readonly kind: "text"; readonly text: string; readonly value: TemplateValue }
  | { readonly kind: "list" | "map" | "encrypted"; readonly value: TemplateValue };

/** The placeholder for a value that `ansible-vault` encrypted. */
export const VAULTED_VALUE: TemplateValue = Object.freeze({ secret_ref: "age:vault" });

export interface SyntaxProblem {
  /** Set if the line is indented with a tab. */
  readonly hasTab?: true;
  readonly line: number;
}

export type AnsibleVariables = ReadonlyMap<string, AnsibleValue>;

/** One section of an inventory that describes a group. Several sections may describe the same group. */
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
  /** The file's path as the user would type it. */
  readonly path: string;
  readonly text: string;
  /**
   * The group or host whose variables the file holds, as in `group_vars/web/ports.yml`, or null if the file lists
   * hosts.
   */
  readonly about: { readonly kind: "group" | "host"; readonly name: string } | null;
  /** True if the file is next to the playbook. Its variables then override those next to the inventory. */
  readonly isBesidePlaybook?: boolean;
}

/** A stable code for why an inventory file was not read. */
export type UnreadReason = "program" | "plugin" | "encrypted" | "syntax" | "ignored-by-ansible" | "playbook-variables";

export interface UnreadFile {
  readonly path: string;
  readonly reason: UnreadReason;
  readonly hasTab?: true;
  readonly line?: number;
}

const VAULT = "$ANSIBLE_VAULT;";

/** Returns whether a file or value was encrypted with `ansible-vault`. */
export function isEncrypted(text: string): boolean {
  return text.trimStart().startsWith(VAULT);
}
