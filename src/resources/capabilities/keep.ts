/** For a resource whose manual changes the repository can take over. `rollcall keep` asks it which ones. */
export interface KeepCapability {
  /** Each is a reason code, a key and an observed field. */
  readonly properties: readonly KeptProperty[];
}

/** Content is observed as `sha256`. */
export type KeptProperty = "content" | "mode" | "owner" | "group" | "version";
