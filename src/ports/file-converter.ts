import type { Diagnostic } from "../kit/diagnostic.ts";
import type { FileContent } from "../model/file-content.ts";

/** Reads the fleet files that were written for earlier versions of the language. `Files` is a set of fleet files. */
export interface FileConverter<Files> {
  /** Returns the files as the current version states them, or null if they need no conversion. Nothing is written. */
  convert(files: Files): FileConversion | null;
  /**
   * Returns the same files with their text converted too, so that an edit can copy it into the current fleet `now`. With
   * `undone`, that edit also undoes what has changed from `files` to that later commit.
   */
  rewrite(files: Files, now: Files, undone?: Files): Files;
  /** Returns the new text of the files of a vendored role that is to lose its record, and with it its earlier language. */
  rewriteRole(files: Files, role: string): readonly { readonly path: string; readonly text: string }[];
  /** Returns what an earlier fleet.yaml says about counting, or null for one of the current version. */
  readCounting(fleetFile: FileContent): Counting | null;
  /** Returns the version in which a role from another repository is written, if it or that fleet.yaml shows an earlier one. */
  versionOfRole(path: string, manifest: FileContent, fleetFile: FileContent | undefined): number | undefined;
  /** Renders a config template of a parcel whose registration names no version. */
  renderRegistered(template: FileContent, variables: ConfigVariables): RenderedConfig;
}

export interface FileConversion {
  /** Whether fleet.yaml itself is converted, and not only some vendored roles. */
  readonly isWholeFleet: boolean;
  /** Returns a file's converted content. A YAML file keeps its text, and only reads as other values. */
  read(path: string): FileContent | undefined;
  roleOf(name: string): ConvertedRole | undefined;
}

/** Observed state names a role by digests, so a conversion must not change them. */
export interface ConvertedRole {
  readonly digest: string;
  /** The digest without the role's `version`. */
  readonly contentDigest: string;
  /** Set if the role may have been merged without the checks that need no node or that concern upgrades. */
  readonly wasPartlyChecked: boolean;
  /** What the earlier version refused or warned of, and the current one would read differently. */
  readonly diagnostics: readonly Diagnostic[];
  /** The lists such as `restart_on` by the index of their entry, if they keep the ids that `only` excludes on a node. */
  readonly watchedIds?: ReadonlyMap<number, Readonly<Record<string, readonly string[]>>> | undefined;
  /** The keys that the conversion has dropped, by the index of their entry. They still count in its digests. */
  readonly droppedKeys?: ReadonlyMap<number, Readonly<Record<string, unknown>>> | undefined;
  /** Returns the `spec` of the role's unit. */
  specOf(targets: readonly ConvertedTarget[]): string;
}

export interface ConvertedTarget {
  readonly node: TemplateNode;
  readonly digest: string;
  /** Returns the digest that the node would have with other contents. The map's keys and values are their hashes. */
  digestWith(replaced: ReadonlyMap<string, string>): string;
}

export interface TemplateNode {
  readonly name: string;
  readonly address: string;
  readonly class: string;
  readonly os: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The variables of the node's own file, as written. */
  readonly vars: Readonly<Record<string, unknown>>;
}

/** What the config template of an upgrade can read. */
export interface ConfigVariables {
  readonly node: TemplateNode;
  readonly profile: Readonly<Record<string, string>>;
  /** The values for `vars`, in order of increasing precedence. */
  readonly layers: readonly Readonly<Record<string, unknown>>[];
}

export type RenderedConfig = { readonly text: string } | { readonly problems: readonly ConfigProblem[] };

export interface ConfigProblem {
  readonly code: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly hint: string;
  /** The name that is undefined. */
  readonly variable?: string;
}

export interface Counting {
  /** Null if the file is too broken to tell, because a typo must not restart the count. */
  readonly mode: "derived" | "written" | null;
  /** Whether an executable bit is a part of its role. */
  readonly tracksBits: boolean;
}
