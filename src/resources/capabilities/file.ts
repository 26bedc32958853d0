/**
 * For a resource at one path that its role chooses. Validation, plans, rollbacks and the types that fill directories ask
 * it through `paths/declared-path.ts`, to find the resources that share a path or are inside one another.
 */
export interface FileCapability<Spec> {
  path(spec: Spec): string;
  /** Returns what the declaration says about the path's mode, owner and group. */
  attributes?(spec: Spec): DeclaredAttributes;
  /** Returns whether the file is only created, because someone else changes it later. */
  isCreatedOnly?(spec: Spec): boolean;
  /** Returns whether everything undeclared in the directory is removed. */
  purges?(spec: Spec): boolean;
  /** Returns whether the directory is filled with files that the repository does not list. */
  isFilled?(spec: Spec): boolean;
  linkTarget?(spec: Spec): string | undefined;
}

export interface DeclaredAttributes {
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  /** The attributes that apply only if the path is created. */
  readonly preserve?: readonly ("owner" | "group" | "mode")[] | undefined;
}
