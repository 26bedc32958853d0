import type { FileContent } from "../../model/file-content.ts";

/** A package in the simulated apt repository, with the effects of installing it. */
export interface RepositoryPackage {
  readonly name: string;
  readonly version: string;
  /** The Debian architecture, such as `all` or `amd64`. */
  readonly architecture: string;
  readonly provides: readonly string[];
  /** The packages that must also be installed, in any version. */
  readonly depends: readonly string[];
  /** The packages that cannot be installed together with this package. */
  readonly conflicts: readonly string[];
  readonly files: readonly PackageFile[];
  readonly groups: readonly string[];
  readonly users: readonly string[];
  /** The units that the package's maintainer scripts enable and start. */
  readonly starts: readonly string[];
  /** If true, configuring the package fails and dpkg leaves it half-configured. */
  readonly broken: boolean;
}

export interface PackageFile {
  readonly path: string;
  readonly content: FileContent;
  readonly mode: string;
  /** Whether the file is a conffile, which dpkg keeps if it was edited or the package is removed. */
  readonly conffile: boolean;
}

export function repositoryPackage(
  named: Pick<RepositoryPackage, "name" | "version"> & Partial<RepositoryPackage>,
): RepositoryPackage {
  return {
    architecture: "all",
    provides: [],
    depends: [],
    conflicts: [],
    files: [],
    groups: [],
    users: [],
    starts: [],
    broken: false,
    ...named,
  };
}
