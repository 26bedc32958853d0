/**
 * For a resource with content. The loader asks it through `declared-content.ts`, to fill `DeclaredResource.content`, and
 * validation and plans ask it to name the file that the content comes from.
 *
 * A role is rendered before it is parsed, so a type with this capability must call its keys `content`, `source`
 * and `template`. In any other type, these names have no meaning.
 */
export interface ContentCapability<Spec> {
  /** Returns the text that the manifest itself gives. */
  inline?(spec: Spec): string | undefined;
  /** Returns the file or directory of the role that the resource ships. */
  source?(spec: Spec): string | undefined;
  /** Returns whether the content must still be rendered. */
  isTemplate?(spec: Spec): boolean;
  /** Returns whether the resource decides a whole file or link without such content, as a download does. */
  isGenerated?(spec: Spec): boolean;
}
