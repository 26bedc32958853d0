/** A property that the repository can take over from a node. Content is observed as `sha256`. */
export type KeptProperty = "content" | "mode" | "owner" | "group" | "version";
