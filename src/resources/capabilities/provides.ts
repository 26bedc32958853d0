export type ProvidedKind = "file" | "directory" | "package" | "account" | "group";

/**
 * For a resource that creates something on which others can depend. Plans ask it to refuse the removal of what is still
 * needed and to build simulated nodes, and rollbacks ask it because they leave packages and accounts in place.
 */
export interface ProvidesCapability<Spec> {
  readonly kind: ProvidedKind;
  /** Returns the path of a file or directory, and the name of anything else. */
  name(spec: Spec): string;
}
