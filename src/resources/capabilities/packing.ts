import type { FileContent } from "../../model/file-content.ts";
import type { ShippedFiles } from "../contract.ts";

/** For a resource that ships whole directories of the repository. The loader asks it to combine them. */
export interface PackingCapability<Spec> {
  /** Returns the directories below the role's `files/` that {@link pack} reads. */
  sources(spec: Spec): readonly string[];
  /** The keys beside `source` that name such directories, so that their files count as used even if no node gets them. */
  readonly sourceKeys: readonly string[];
  /** Combines the directories into one resource. `read` returns the same list for the same directory. */
  pack(spec: Spec, role: string, read: (source: string) => ShippedFiles): PackedResource<Spec>;
}

export interface PackedResource<Spec> {
  readonly spec: Spec;
  /** Stands for the files and values in digests and diffs. It may contain secret marks. */
  readonly content: FileContent;
  readonly files: ShippedFiles;
}
