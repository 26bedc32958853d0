import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";

/**
 * For a resource at one path that its role chooses. Validation, plans, rollbacks and the types that fill directories ask
 * it through `paths/declared-path.ts`, to find the resources that share a path or are inside one another.
 */
export interface FileCapability<Spec> {
  path(spec: Spec): string;
  /** Returns what the declaration says about the path's mode, owner and group. */
  attributes?(spec: Spec): DeclaredAttributes;
  /** Returns the attributes that the path has once it is applied. A node records them for the keys that are omitted. */
  appliedAttributes?(spec: Spec, facts: NodeFacts): OwnedResource["attributes"];
  /** Returns whether the file is only created, because someone else changes it later. */
  isCreatedOnly?(spec: Spec): boolean;
  /**
   * Returns the declaration that installs only the first version of the files which upgrades replace, or null if it has
   * none of them or cannot leave them to upgrades.
   */
  asFirstVersion?(spec: Spec, replaced: ReplacedFiles): Spec | null;
  /** Returns whether everything undeclared in the directory is removed. */
  purges?(spec: Spec): boolean;
  /** Returns whether the directory is filled with files that the repository does not list. */
  isFilled?(spec: Spec): boolean;
  linkTarget?(spec: Spec): string | undefined;
}

export interface ReplacedFiles {
  readonly programs: readonly string[];
  readonly configs: readonly string[];
}

export interface DeclaredAttributes {
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  /** The attributes that apply only if the path is created. */
  readonly preserve?: readonly ("owner" | "group" | "mode")[] | undefined;
}
