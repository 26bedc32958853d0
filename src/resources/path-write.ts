import type { FileContent } from "../model/file-content.ts";

/** What a resource does to one path on a node. Attributes that it does not manage are left out. */
export interface PathWrite {
  readonly path: string;
  readonly effect: PathEffect;
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  /** The attributes that apply only if the path is created. */
  readonly preserve?: readonly string[] | undefined;
}

export type PathEffect =
  /** The whole content of a file. */
  | { readonly kind: "content"; readonly content: FileContent }
  /** Lines in a file that someone else owns. `notes` say where they go and what they replace. */
  | { readonly kind: "lines"; readonly lines: readonly string[]; readonly notes: readonly string[] }
  | { readonly kind: "attributes" }
  | { readonly kind: "link"; readonly target: string }
  /** A directory. With `recurses`, its attributes and `fileMode` also apply to everything below it. */
  | {
      readonly kind: "directory";
      readonly purges: boolean;
      readonly recurses: boolean;
      readonly fileMode?: string | undefined;
    }
  /** A file or a tree that the node fetches, so that the repository does not have its content. */
  | { readonly kind: "fetched"; readonly source: string; readonly isTree: boolean }
  /** A path that a script names. What the script does there is unknown, and it may copy the `payload` files. */
  | {
      readonly kind: "script";
      readonly script: string;
      readonly payload: readonly { readonly name: string; readonly content: FileContent }[];
    }
  /** The home directory of an account that can log in. */
  | { readonly kind: "home"; readonly account: string }
  /** A removal. `isCleanup` marks a path that only another form of the same resource would have written. */
  | { readonly kind: "absent"; readonly isCleanup?: boolean };

type DeclaredPath = Omit<PathWrite, "effect"> & { readonly state?: "present" | "absent" };

/** Returns the write of a resource that owns one path: a removal if it is declared absent, and otherwise `effect`. */
export function pathWrite({ path, state, mode, owner, group, preserve }: DeclaredPath, effect: PathEffect): PathWrite {
  return state === "absent" ? { path, effect: { kind: "absent" } } : { path, effect, mode, owner, group, preserve };
}

/** Returns the write of a generated file, whose content is null if it must not exist. */
export function generatedFileWrite(file: DeclaredPath & { readonly content: FileContent | null }): PathWrite {
  const { path, content } = file;
  return content === null ? { path, effect: { kind: "absent" } } : pathWrite(file, { kind: "content", content });
}
