/** A summary of how a machine was customized since its installation. It is the starting point of an import. */
export interface MachineSurvey {
  readonly hostname: string;
  /** `ID` and `VERSION_ID` from /etc/os-release, such as `debian` and `12`. */
  readonly release: { readonly id: string; readonly version: string };
  /** The packages listed by `apt-mark showmanual`, excluding those of a base installation. */
  readonly packages: readonly string[];
  /** The configuration files of packages that differ from the shipped version. */
  readonly conffiles: readonly string[];
  /** Other files and links under `/etc` that were made or edited on the machine. */
  readonly localFiles?: readonly string[];
  /** The regular files under `/etc/systemd/system`, including drop-ins. */
  readonly unitFiles: readonly string[];
}
