/** What people have made of a machine since it was installed: where taking it in begins. */
export interface MachineSurvey {
  readonly hostname: string;
  /** `ID` and `VERSION_ID` of /etc/os-release: `debian`, `12`. */
  readonly release: { readonly id: string; readonly version: string };
  /** That somebody asked for, as `apt-mark showmanual` has it, less what every installation brings. */
  readonly packages: readonly string[];
  /** Of packages, and no longer as they shipped them. */
  readonly conffiles: readonly string[];
  /** Other files and links under `/etc` that were made or edited on the machine. */
  readonly localFiles?: readonly string[];
  /** Regular files of `/etc/systemd/system`, drop-ins too. */
  readonly unitFiles: readonly string[];
}
