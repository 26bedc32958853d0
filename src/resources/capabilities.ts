// The parts of the contract that only a few resource types implement.

import type { FileContent } from "../model/file-content.ts";
import type { ResourceTypeName } from "../model/node/drift-item.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { UnitName } from "../model/node/node-query.ts";
import type { PatchResult } from "../model/observed/patch-result.ts";

/** The access rights that a resource grants. */
export interface AccessCapability<Spec> {
  /** Returns one line for each access right that the resource grants. Plans show changes to these in full. */
  grants(spec: Spec): readonly string[];
  /** Returns the declaration with only those of its grants that are listed. */
  withGrants(spec: Spec, grants: ReadonlySet<string>): Spec;
  /** Returns whether applying the declaration revokes a grant that it does not list. */
  revokes(spec: Spec, grant: string): boolean;
  /**
   * Returns whether the resource lets someone log in. Such a resource is still reported after it is undeclared, until
   * it is removed.
   */
  admitsLogin(spec: Spec, facts: NodeFacts): boolean;
}

export interface ContainerSettings {
  readonly name: string;
  /** The hosts that serve its image or those of its build, each with the reference of the secret that logs in there. */
  readonly registries: readonly { readonly host: string; readonly password: string | null }[];
  /** What the container may do to the node, apart from its mounts. */
  readonly privileges: readonly string[];
  /** The engine's names of the networks that it joins. */
  readonly networks: readonly string[];
  /** A source is a path on the node, or the name of a volume. */
  readonly mounts: readonly { readonly source: string; readonly isWritable: boolean }[];
}

/** The images of a resource's services, apart from everything else that it declares. */
export interface DeclaredImages {
  readonly services: readonly ServiceImage[];
  /** Equal for two declarations that differ at most in these images. */
  readonly rest: string;
  /** Equal for two declarations whose active services have the same interpolated definitions. */
  readonly definitions: string;
  /** The paths on the node of the files that can name the images. `rest` covers what else they say. */
  readonly sources: readonly string[];
}

export interface ServiceImage extends Pick<ContainerSettings, "name" | "mounts"> {
  readonly image: string;
  readonly hasHealthCheck: boolean;
  /** Set if it holds data, so that only an update within its major version is routine. */
  readonly holds: "database" | "data" | null;
  /** Why a bad image could do harm that a rollback does not undo, such as "holds data". */
  readonly risks: readonly string[];
}

/** Files of the repository, by their relative names. */
export type ShippedFiles = readonly { readonly name: string; readonly content: FileContent }[];

/** Ships whole directories of the repository as one resource. */
export interface PackingCapability<Spec> {
  /** Returns the directories below the role's `files/` that {@link pack} reads. */
  sources(spec: Spec): readonly string[];
  /** Combines the directories into one resource. `read` returns the same list for the same directory. */
  pack(spec: Spec, role: string, read: (source: string) => ShippedFiles): PackedResource<Spec>;
}

export interface PackedResource<Spec> {
  readonly spec: Spec;
  /** Stands for the files and values in digests and diffs. It may contain secret marks. */
  readonly content: FileContent;
  readonly files: ShippedFiles;
}

/** Changes part of a file that the resource does not own. */
export interface EditCapability<Resource> {
  /**
   * Returns the lines that the resource keeps in its file, and a predicate for other lines that it would replace or
   * delete.
   */
  lines(resource: Resource): {
    readonly wanted: readonly string[];
    readonly displaces: ((line: string) => boolean) | null;
  };
}

/** For a resource that a node may be unable to verify. Its unit is then claimed there, and not applied. */
export interface UnverifiedCapability<Resource> {
  /** Returns why the node cannot verify the resource, or null if it can. */
  why(resource: Resource, facts: NodeFacts): string | null;
  /** Predicts {@link why} from the declaration, for plans. */
  predict(resource: Resource): string | null;
}

/** For a resource that an outside authority issues to a node whose services already run. */
export interface IssuedCapability<Spec> {
  /** Returns the generated resource that obtains it, or null. It is part of the role, and of its digests. */
  order(spec: Spec): { readonly type: ResourceTypeName; readonly id: string } | null;
}

/** For the resource that {@link IssuedCapability.order} returns. It is applied after those of all roles of a visit. */
export interface OrderCapability {
  /** A rehearsal leaves the resource out, and says this. */
  readonly rehearsalNote: string;
}

/** How a role with `syntax: jinja` renders the declaration. */
export interface TemplatingCapability {
  /** The keys whose values keep the types that variables have. They need `syntax: jinja`, and `vars` also gets `inherit_vars`. */
  readonly typedKeys?: readonly string[];
  /**
   * Returns the id of one loop instance if default ids would collide, or null. `entryId` is the id of the looping
   * entry.
   */
  loopId?(fields: Readonly<Record<string, unknown>>, entryId: string): string | null;
  /** Returns a problem if a template inserted text that the type would not take literally. Both arguments are manifest keys. */
  misreadInsertion?(
    written: Readonly<Record<string, unknown>>,
    rendered: Readonly<Record<string, unknown>>,
  ): { readonly key: string; readonly message: string; readonly hint: string } | null;
}

/** What the resources of parcels need beyond those of roles. */
export interface ParcelCapability<Spec, Resource> {
  /** If true, the output of the resource's check appears in reports, and is withheld when it may contain a secret. */
  readonly reportsOutput?: true;
  /** If true, the type needs neither systemd nor GNU tools, and so works on macOS. */
  readonly runsOnMacos?: true;
  /** Returns the profile whose service the resource upgrades. */
  profile?(spec: Spec): string;
  /** Returns the systemd units and files that a node must already have before it can get this resource. */
  presupposes?(spec: Spec): { readonly units: readonly UnitName[]; readonly files: readonly string[] };
  /**
   * Adapts the declaration to one visit, such as a rollback or a canary. Without this hook, all visits use the same
   * declaration.
   */
  forVisit?(spec: Spec, visit: VisitOptions): Spec;
  /**
   * Returns the evidence to store in the marker after a successful check. By default the marker only notes that the
   * state was read back.
   */
  evidence?(resource: Resource, facts: NodeFacts): string;
  /** Returns the package lists to store in the marker after a successful check, or null if there are none. */
  patchResult?(resource: Resource, facts: NodeFacts): PatchResult | null;
}

export interface VisitOptions {
  /**
   * True if the visit is a rollback. Types without {@link ParcelCapability.forVisit} roll back by applying an earlier
   * commit.
   */
  readonly undoes: boolean;
  /** True if the node is a canary, which is monitored twice as long. */
  readonly isCanary: boolean;
  /** True if an operator has allowed a rollback to overwrite files that were edited after the upgrade. */
  readonly overwritesEdits?: boolean;
  /** What a patch with `only_tested` did in the stages before the node's own. */
  readonly earlierResults?: readonly PatchResult[];
  /** True if an earlier attempt at the same change began, and no run has seen its end. */
  readonly isResumed?: boolean;
  /** True if the same version has been verified on this machine before. */
  readonly isRepair?: boolean;
}
