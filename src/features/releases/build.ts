import { sha256Hex } from "../../kit/digest.ts";
import { ReleaseError } from "../../model/release-error.ts";
import { parseUnit, unitId } from "../../model/unit.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Repository } from "../../ports/repository.ts";
import type { Application } from "./application.ts";
import { type BuildContent, type BuildEdit, editForBuild } from "./build-edit.ts";
import { type BuildRecord, buildRecordPath, FILES_PART, formatPart, readBuildRecord } from "./build-records.ts";
import { type BuildIdentity, identifyBuild } from "./identify-build.ts";
import { TEMPLATE_SYNTAX } from "./set-value.ts";

export interface BuildArguments {
  /** `role:NAME`, or the name alone. */
  readonly role: string;
  /** Each is `NAME=VALUE`. */
  readonly set: readonly string[];
  readonly files: string | null;
  readonly stack: string | null;
}

/** One commit of an application, on its way to one role. */
export interface Build extends BuildContent, BuildIdentity, Pick<BuildRecord, "application" | "digest" | "parts"> {
  readonly checkout: string;
  readonly unit: string;
}

/** A commit of the fleet's main branch, and what a build would change there. */
export interface BuildBase extends BuildEdit {
  readonly commit: string;
  readonly files: DesiredFiles;
  readonly record: BuildRecord | undefined;
  readonly changedParts: readonly string[];
}

const MAX_TITLE = 200;

export async function readBuild(
  { application, repository }: { readonly application: Application; readonly repository: Repository },
  given: BuildArguments,
): Promise<Build> {
  const { stack } = given;
  const unit = parseUnit(given.role);
  const role = unit?.kind === "role" ? unit.name : given.role;
  const values = parseValues(given.set);
  const files = given.files === null ? null : await application.readFiles(given.files);
  if (values.size === 0 && files === null)
    refuseValue("there is nothing to release", "add --set NAME=VALUE or --files DIR");

  const names = [...values.keys(), ...(files === null ? [] : [FILES_PART])];
  const contents = [...(files ?? [])].map(([path, content]) => [path, content?.sha256]);
  const directory = given.files === null ? null : toPrefix(given.files);
  const { commit, title, fleetCommits } = await identifyBuild({ application, repository }, directory);
  return {
    role,
    unit: unitId("role", role),
    stack,
    values,
    files,
    origin:
      directory === null || application.fleet === undefined ? null : { directory, fleet: application.fleet.prefix },
    application: application.name,
    commit,
    fleetCommits,
    checkout: application.commit,
    title: title.slice(0, MAX_TITLE),
    digest: sha256Hex(JSON.stringify([stack, [...values], contents])).slice(0, 12),
    parts: names.map((name) => formatPart(stack, name)),
  };
}

export async function readBuildBase(
  repository: Repository,
  build: Build,
  { commit, files }: { readonly commit: string; readonly files: DesiredFiles },
): Promise<BuildBase> {
  const record = await readBuildRecord(repository, commit, buildRecordPath(build));
  const edit = editForBuild(files, build, record?.copied ?? []);
  const names = [...edit.changedValues, ...(edit.changesCopies ? [FILES_PART] : [])];
  return { ...edit, commit, files, record, changedParts: names.map((name) => formatPart(build.stack, name)) };
}

function toPrefix(directory: string): string {
  const names = directory.split("/").filter((name) => name !== "" && name !== ".");
  return names.map((name) => `${name}/`).join("");
}

function parseValues(assignments: readonly string[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const assignment of assignments.toSorted()) {
    const [, name, value = ""] = /^([\w.-]+)=(.*)$/s.exec(assignment) ?? [];
    if (name === undefined) refuseValue("--set needs NAME=VALUE", "write it as in --set TAG=1.4");
    if (values.has(name)) refuseValue(`${name} is set twice`, "keep one of them");
    if (value.trim() === "") refuseValue(`the value of ${name} is empty`, "check the step that computes it");
    if (TEMPLATE_SYNTAX.test(value) || /\p{C}/u.test(value))
      refuseValue(`the value of ${name} is not plain text`, "use one line, without {{, {% and {#");
    values.set(name, value);
  }
  return values;
}

function refuseValue(message: string, hint: string): never {
  throw new ReleaseError(message, { code: "release-variable", hint });
}
