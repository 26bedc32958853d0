import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { isWithin } from "../../kit/paths.ts";
import type { DeclaredResource, ResourceProblem } from "../contract.ts";
import { asDirectory } from "../directory/directory-spec.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { partAttributesOf } from "../paths/part-attributes.ts";
import { type ComposeSpec, modelOf } from "./compose-spec.ts";
import { asText, composeMap } from "./project/compose-value.ts";

/** A file of a stack that not every account can read, with services of which at least one is meant to read it. */
export interface PrivateFile {
  readonly path: string;
  /** Its name in `modes` and `owners`. */
  readonly name: string;
  readonly mode: number;
  readonly readers: readonly string[];
}

/** A service that mounts a file by name must read it. Of those that mount its directory, one is enough. */
export function listPrivateFiles(spec: ComposeSpec, siblings: readonly DeclaredResource[]): readonly PrivateFile[] {
  const { services } = modelOf(spec);
  const mounting = (isSource: (source: string) => boolean): string[] =>
    services.filter(({ mounts }) => mounts.some(({ source }) => isSource(source))).map(({ name }) => name);

  return siblings.flatMap((part) => {
    const attributes = partAttributesOf(part.spec);
    const path = declaredPath(part);
    if (attributes === null || path === null || asDirectory(part.spec) || !isWithin(path, spec.directory)) return [];

    const name = path.slice(spec.directory.length + 1);
    const stated = Object.hasOwn(spec.modes ?? {}, name) ? spec.modes?.[name] : undefined;
    const mode = Number.parseInt(stated ?? (attributes.isPrivate ? "0600" : "0644"), 8);
    if ((mode & 0o004) !== 0) return [];

    // Compose itself reads `.env`, which a mount of the whole directory includes by accident.
    const byName = mounting((source) => source === path);
    const isInDirectory = (source: string): boolean => isWithin(source, spec.directory) && isWithin(path, source);
    const groups =
      byName.length > 0 || attributes.readWith !== null ? byName.map((one) => [one]) : [mounting(isInDirectory)];
    return groups.filter((readers) => readers.length > 0).map((readers) => ({ path, name, mode, readers }));
  });
}

/** Refuses a file that its services cannot read, as far as git has their users as numbers. The node checks the rest. */
export function unreadableFileProblems(
  { spec }: DeclaredResource<ComposeSpec>,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  return listPrivateFiles(spec, siblings).flatMap((file): ResourceProblem[] => {
    const definitions = composeMap(modelOf(spec).origin?.()?.value.services);
    const users = file.readers.map((reader) => asText(composeMap(definitions[reader]).user));
    const owner = Object.hasOwn(spec.owners ?? {}, file.name) ? spec.owners?.[file.name] : undefined;
    if (!users.every((user) => isDenied(user, owner ?? "root", file.mode))) return [];

    const [user = ""] = users;
    const message = `${file.readers.join(", ")} runs as ${user}, which cannot read ${file.name}`;
    const hint = describeOwnerFix(file.name, user);
    return [{ code: "unreadable-file", ...ERROR_IF_NEW, key: "source", message, hint }];
  });
}

export function describeOwnerFix(name: string, user: string): string {
  return `give the stack owners: { ${name}: "${user}" }`;
}

/** A user's groups come from its image, so only a file that no group can read is certain. */
function isDenied(user: string, owner: string, mode: number): boolean {
  const [uid = ""] = user.split(":");
  const [ownerId = ""] = owner.replace(/^root\b/, "0").split(":");
  const areKnown = /^[1-9]\d*$/.test(uid) && /^\d+$/.test(ownerId);
  return areKnown && uid !== ownerId && (mode & 0o040) === 0;
}
