/**
 * For a resource that names accounts, apart from the owner and group of its `file`. Plans ask it through
 * `named-accounts.ts`, to give a simulated node those that no role creates, and to refuse the removal of a group in use.
 */
export interface AccountsCapability<Spec> {
  /** Returns the account that runs it. */
  user?(spec: Spec): string | undefined;
  group?(spec: Spec): string | undefined;
}
