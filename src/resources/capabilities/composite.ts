import type { DeclaredResource, ResourceSpec, WrittenResource } from "../contract.ts";

/** For an entry that stands for several resources. The loader asks it, and everything after that sees only the parts. */
export interface CompositeCapability<Spec extends ResourceSpec> {
  /**
   * Returns the parts, or null if the entry stands only for itself. `list` lists the files of a source directory. Digests
   * cover the result, so its form must never change.
   */
  expand(spec: Spec, list: (source: string) => readonly string[]): readonly WrittenResource[] | null;
  /**
   * Returns the parts again, after `resource`, which is one of them, has read their rendered content. `filesDirectory` is
   * where the role's files are in the repository. `outer` are the resources above it whose files a stack reads.
   */
  complete?(
    resource: DeclaredResource<Spec>,
    parts: readonly DeclaredResource[],
    filesDirectory: string,
    outer: readonly DeclaredResource[],
  ): readonly DeclaredResource[];
}
