import type { TemplateValue } from "../../../templates/jinja/value.ts";

export const STANDARD_DIRECTORY =
  /^(|\/(etc|opt|srv|home|root|mnt|media|tmp|run|boot)|\/var(\/(lib|log|cache|spool|tmp|opt|run|local|backups))?|\/usr(\/local)?(\/(s?bin|lib|share|src|etc))?|\/etc\/(default|ssh|apt|ssl(\/(certs|private))?|systemd(\/(system|network))?|cron\.\w+ly|(cron|profile|sudoers|sysctl)\.d)|(\/usr)?\/lib\/systemd\/system)$/;

/**
 * Tracks the directories and users that earlier tasks of a play created. Ansible would query the node for these, which
 * the import cannot do.
 */
export class EarlierTasks {
  /** Primary groups by user name. */
  readonly groups = new Map<string, TemplateValue>();
  /** The files whose whole content a task writes. */
  readonly writtenFiles = new Set<string>();
  /** The directories that a task gives the set-group-ID bit. */
  readonly setGroupDirectories = new Set<string>();
  /** The groups that tasks create. */
  readonly createdGroups = new Set<string>();
  /** The supplementary groups that the last task for each user has listed. */
  readonly memberships = new Map<string, TemplateValue>();
  /** The names of the packages that tasks install. */
  readonly packages = new Set<string>();
  readonly #ofPlay = new Set<string>();
  readonly #ofRole = new Set<string>();

  startRole(): void {
    this.#ofRole.clear();
  }

  addDirectories(paths: readonly string[]): void {
    for (const path of paths) {
      this.#ofPlay.add(path);
      this.#ofRole.add(path);
    }
  }

  isDirectory(path: string): boolean {
    return (
      STANDARD_DIRECTORY.test(path) ||
      (path.startsWith("/home/") && this.groups.has(path.slice("/home/".length))) ||
      this.#ofPlay.has(path)
    );
  }

  /**
   * Returns whether a directory is standard or created by the current role. Other roles are ignored, so that a role
   * translates identically in every play.
   */
  providesDirectory(path: string): boolean {
    return STANDARD_DIRECTORY.test(path) || this.#ofRole.has(path);
  }
}
