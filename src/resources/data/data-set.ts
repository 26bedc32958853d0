/** What a stack or a directory holds. The plan, the guards, the backups and their reports all read this one list. */
export interface DataSet {
  /** Such as `compose:shop` or `directory:/var/lib/notes`. Data follows this name, and not its role. */
  readonly name: string;
  readonly storage: readonly DeclaredStorage[];
  /** The services or units that stall during a backup. */
  readonly writers: readonly string[];
  /** The services that are databases or under `holds_data`, whose storage must not be empty. */
  readonly holders: readonly string[];
  /** Whether it has storage that is saved as empty for as long as it has never had a file. */
  readonly mayBeEmpty: boolean;
  /** The image of each service. */
  readonly images: ReadonlyMap<string, string>;
  /** Set if its releases save the data first, so that a rollback can restore it. */
  readonly returnsWithRelease?: boolean;
  /** Set if nothing is to run on it. It then neither waits for a restore, nor gets one. */
  readonly isStopped?: boolean;
  /** What the node needs to know besides its containers. It is empty if the resource declares nothing. */
  readonly declaration: string;
}

export interface DeclaredStorage {
  /** As the role or the Compose file writes it. */
  readonly key: string;
  /** A volume or a path of the node, or null for a volume without a name. */
  readonly source: string | null;
  /** The name by which the node lists it. */
  readonly nodeKey?: string;
  /** What the role says about it, if anything. */
  readonly stated?: "include" | "external" | "disposable" | undefined;
  /** Where services have it, as `SERVICE:TARGET`. */
  readonly places: readonly string[];
  /** Set if it is saved as a dump, which this service writes and loads. */
  readonly dump?: { readonly service: string } | undefined;
  /**
   * `possible` is covered too, but may hold nothing except settings that the role ships. `presumed` is a path outside the
   * stack's directory, which is covered unless the node finds a share or too much there.
   */
  readonly use: "covered" | "possible" | "presumed" | "disposable" | "external" | "uncovered";
  /** Set if no service of the stack can write to it. */
  readonly isOnlyRead?: boolean;
}

export const BACKUP_ASSET = "backup:node";

/** Storage is `declared` if all its files come from git. */
export const FILLINGS = ["filled", "declared", "empty", "missing"] as const;
export type Filling = (typeof FILLINGS)[number];

/** What a node's `backup` resource declares. */
export type BackupSettings =
  { readonly external: string } | { readonly intervalMs: number; readonly destination: string };

/** Every resource has this on a node with a `backup`, and none has it elsewhere. */
export interface DataContext {
  readonly backup: BackupSettings;
  /** The node's name, and then its aliases. */
  readonly names: readonly string[];
  /** All data that the node's roles declare, by its name. */
  readonly declared: ReadonlyMap<string, Pick<DataSet, "name" | "mayBeEmpty">>;
  /** The fleet's generation, or 0 for a role that keeps an earlier version. */
  readonly generation: number;
  /** Whether this run may begin a requested restore. Any run finishes one that has begun. */
  readonly isRestoring: boolean;
  /** Whether that restore reads the node's own repository, which must therefore exist. */
  readonly readsOwnRepository: boolean;
}

export interface ExpectedData {
  /** The machine on which this node has held it, if any. */
  readonly machineId: string | null;
  /** The other node that may have it, or null if this one has held it. It `hasLeft` once main no longer gives it the data. */
  readonly from: OtherHolder | null;
  /** The same also if this one has held it, and may have handed it over. */
  readonly other: OtherHolder | null;
  /** Whether it is known to have volumes that only its images declare. */
  readonly hasImageVolumes: boolean;
  /** Set if `from` had no data of this name, but these look like it. No restore brings data under another name. */
  readonly formerly?: readonly FormerData[];
}

export interface FormerData {
  readonly data: string;
  readonly node: string;
}

interface OtherHolder {
  readonly node: string;
  readonly hasLeft: boolean;
}

export function storageOf(
  { storage }: Pick<DataSet, "storage">,
  ...uses: readonly DeclaredStorage["use"][]
): readonly DeclaredStorage[] {
  return storage.filter(({ use }) => uses.includes(use));
}

/** Returns the storage whose files show that the data is there. A password file beside an empty volume does not. */
export function selectTelling(storage: readonly DeclaredStorage[]): readonly DeclaredStorage[] {
  const written = storage.filter(({ isOnlyRead }) => !isOnlyRead);
  return written.length > 0 ? written : storage;
}

/** Returns the storage that is lost with a machine, and that is not `disposable`. A share has no source, and outlives it. */
export function lastingStorageOf(set: Pick<DataSet, "storage">): readonly DeclaredStorage[] {
  return [...savedStorageOf(set), ...unsavedStorageOf(set)];
}

/** Returns the part of that which a backup may have. */
export function savedStorageOf(set: Pick<DataSet, "storage">): readonly DeclaredStorage[] {
  return storageOf(set, "covered", "possible", "presumed");
}

/** Returns the part of that which no restore brings. */
export function unsavedStorageOf(set: Pick<DataSet, "storage">): readonly DeclaredStorage[] {
  return storageOf(set, "uncovered", "external").filter(({ source }) => source !== null);
}

export function hasRepository(backup: BackupSettings | null | undefined): boolean {
  return backup != null && !("external" in backup);
}

/** Returns the new storage with a dump that a service gets together with a new image. */
export function findLoadedStorage(earlier: DataSet, later: DataSet): readonly DeclaredStorage[] {
  return later.storage.filter(
    ({ dump, source }) =>
      dump !== undefined &&
      earlier.images.get(dump.service) !== later.images.get(dump.service) &&
      !earlier.storage.some((storage) => storage.source === source),
  );
}

/** Returns whether the release from one declaration to a later one saves the data, if it may convert it. */
export function isSavedBefore(earlier: DataSet | null | undefined, later: DataSet): boolean {
  return later.returnsWithRelease === true || (earlier != null && findLoadedStorage(earlier, later).length > 0);
}
