import type { DesiredState } from "../../desired/desired-state.ts";
import type { EarlierStages } from "../../desired/earlier-stages.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { Surroundings } from "../../plan/deployed/deployed-version.ts";
import type { AvailabilityRules } from "../../plan/waves/role-versions.ts";

export interface LoadOptions extends Partial<Surroundings> {
  /** The nodes that are taken from main. */
  readonly currentNodes?: ReadonlySet<string> | undefined;
  /** By default, a commit that cannot be rendered with `peers` is loaded with its own nodes, which suits only a repair. */
  readonly needsPeers?: true;
}

/** Names main itself, as the commit of the peers or the one to load, also if it is a working tree. */
export const TODAY = { peers: "main" } as const;

export interface DeletedFile {
  readonly path: string;
  /** Reads the content that it had last. */
  read(): Promise<FileContent | undefined>;
}

export interface EarlierCommits {
  /** Lists the files that main's history has deleted below the directories, the oldest first. */
  deletedFiles?(directories: readonly string[]): Promise<readonly DeletedFile[]>;
  /**
   * Loads an ancestor of main, or returns null if the commit is none, or cannot be loaded. With `peers`, only `unit` may be
   * used. If `unit` is a parcel, its signature is verified with main's signers.
   */
  load(commit: string, unit: string, options?: LoadOptions): Promise<DesiredState | null>;
  /**
   * Reads only a role's `drain` and `max_unavailable`, which is much cheaper. The commit need not be an ancestor of main,
   * so the result may only be compared. Returns null if the role cannot be read there.
   */
  rulesOf(commit: string, role: string): Promise<AvailabilityRules | null>;
  /** Reads who was in which stage at an ancestor of main, or returns null if that cannot be read. */
  stagesAt(commit: string): Promise<EarlierStages | null>;
  /** Lists a commit, or main for `TODAY.peers`, and its first parents. */
  listFrom?(commit: string, count: number): Promise<readonly string[]>;
  isAncestor(commit: string, of: string): Promise<boolean>;
}
