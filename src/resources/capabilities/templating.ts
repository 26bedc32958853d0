/** For a resource that cannot be rendered like any other. `desired/expansion/` asks it. */
export interface TemplatingCapability {
  /** The keys whose values keep the types that variables have. `vars` also gets `inherit_vars`. */
  readonly typedKeys?: readonly string[];
  /**
   * Returns the id of one loop instance if default ids would collide, or null. `entryId` is the id of the looping
   * entry.
   */
  loopId?(fields: Readonly<Record<string, unknown>>, entryId: string): string | null;
  /** Returns a problem if a template inserted text that the type would not take literally. Both arguments are manifest keys. */
  misreadInsertion?(
    written: Readonly<Record<string, unknown>>,
    rendered: Readonly<Record<string, unknown>>,
  ): { readonly key: string; readonly message: string; readonly hint: string } | null;
}
