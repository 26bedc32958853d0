import { STATE_DIRECTORY } from "../node/state-directory.ts";

/** The installed script, its settings and the node's copy of the secrets that are in force. */
export const BACKUP_DIRECTORY = `${STATE_DIRECTORY}/backup`;
export const DATA_DIRECTORY = `${STATE_DIRECTORY}/data`;

/** The names of data: a stack or a directory, whatever role declares it. */
export const DATA_NAME = /^(compose:[a-z0-9][a-z0-9_-]*|directory:(\/[\w.@+-]+)+)$/;

/** The files in which a node records what has happened to one stack's or directory's data. */
export const DATA_FILES = [
  "declared",
  "saved",
  "failure",
  "empty",
  "may-be-empty",
  "uncovered",
  "drilled",
  "drill-failure",
  "drill-skipped",
  "request",
  "stopped",
  "begun",
  "restored",
  "finished",
  "replaced",
  "swapped",
  "aside",
  "aside-failure",
  "damaged",
  "accepted",
  "handed-over",
  "releases",
  "outdated",
] as const;
export type DataFile = (typeof DATA_FILES)[number];

/** The reason of a finding whose action restores data. */
export const RESTORE = "restore";

/** Lines of a `request`. A closed release writes its own, and withdraws it when it opens. */
export const IS_CLOSED = "closed yes";
export const IS_ROLLBACK = "rollback yes";
export const SKIPS_JOBS = "jobs no";

/** The lines of each file that exists. For `declared`, the only line is its SHA-256. */
export type DataStatus = Readonly<Partial<Record<DataFile, readonly string[]>>>;

export function dataFilePath(name: string, file: DataFile): string {
  return `${DATA_DIRECTORY}/${name.replaceAll("/", "%")}/${file}`;
}

/** Parses lines of the form `DIRECTORY FILE TEXT`. Anything else is dropped, because the node is not trusted. */
export function parseDataStatuses(lines: readonly string[]): ReadonlyMap<string, DataStatus> {
  const statuses = new Map<string, Partial<Record<DataFile, string[]>>>();
  for (const line of lines) {
    const [directory = "", word, ...text] = line.split(" ");
    const name = directory.replaceAll("%", "/");
    const file = DATA_FILES.find((file) => file === word);
    if (file === undefined || name.length > 220 || !DATA_NAME.test(name)) continue;
    const status = statuses.get(name) ?? {};
    status[file] = [...(status[file] ?? []), text.join(" ")].slice(0, 50);
    statuses.set(name, status);
  }
  return statuses;
}

/** Splits a line that begins with seconds since 1970. */
export function parseTimedLine(lines: readonly string[] | undefined): { at: string; text: string } | null {
  const [, seconds, text = ""] = /^(\d{1,10})(?: (.*))?$/.exec(lines?.[0] ?? "") ?? [];
  return seconds === undefined ? null : { at: new Date(Number(seconds) * 1000).toISOString(), text };
}

/** Returns whether the last backup was of storage that has never had a file. */
export function wasSavedEmpty({ saved }: DataStatus): boolean {
  return parseTimedLine(saved)?.text.split(" ")[1] === "empty";
}
