import { cached } from "../../../kit/cached.ts";
import { isWithin } from "../../../kit/paths.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { toValidName } from "../../../model/valid-name.ts";
import { asText, composeMap } from "../../../resources/compose/project/compose-value.ts";
import { MAIN_FILES, OVERRIDE_FILES } from "../../../resources/compose/project/read-stack.ts";
import { ancestorsOf } from "../machine/proposed-role.ts";
import type { ProjectSecrets } from "./find-secrets.ts";
import { findKnownSecret, type MountsRead, type Uncopied } from "./mounted-paths.ts";
import type { FoundPath, NodeFiles } from "./node-files.ts";
import { contextFilesOf, nameWithin, type ReadProject, scopeOf } from "./read-project.ts";
import { toStackSource } from "./stack-source.ts";

/** A directory of the repository that has a project's files: a referenced one, or a vendored one in its role. */
export interface TrackedSource {
  /** The values of the stack's keys. `ship` is empty if it takes the whole directory. */
  readonly source: string;
  readonly ship: readonly string[];
  readonly files: ReadonlyMap<string, FileContent>;
  /** The tracked files outside that directory, by their paths on the node. */
  readonly outer: ReadonlyMap<string, { readonly source: string; readonly content: FileContent }>;
  /** The files of the directory that `ship` leaves out. */
  readonly omitted: readonly string[];
}

/** A file outside a stack's directory that Compose reads. */
export interface OuterFile {
  readonly path: string;
  readonly source: string;
  /** The text of a copy, or the tracked file. */
  readonly content: string | FileContent;
  readonly isTemplate: boolean;
  readonly attributes: Readonly<Record<string, string>>;
}

export interface StackSurroundings {
  readonly role: string;
  readonly node: NodeFiles;
  /** The account with which rollcall logs in. */
  readonly login: string;
  /** The stacks that the role has so far. */
  readonly siblings: readonly ProposedStack[];
  /** Tells whether the fleet has a secret of that name. */
  readonly isTaken: (secret: string) => boolean;
}

/** A `compose` resource. Paths are relative to `directory`. */
export interface ProposedStack {
  readonly role: string;
  readonly name: string;
  readonly directory: string;
  /** Null if Compose finds them by their names. */
  readonly files: readonly string[] | null;
  readonly profiles: readonly string[];
  /** Whether rollcall would add variables to `.env`, from where they could reach a container. */
  readonly addsVariables: boolean;
  readonly oneshots: readonly string[];
  readonly build: readonly string[];
  readonly env: ReadonlyMap<string, string | { readonly secret: string }>;
  /** The files that are written into the role. */
  readonly source: ReadonlyMap<string, string>;
  readonly tracked?: TrackedSource;
  /** The outer files that no earlier stack of the role has declared. */
  readonly outer: readonly OuterFile[];
  readonly templates: readonly string[];
  /** The secret of each variable that the templates use. */
  readonly templateSecrets: ReadonlyMap<string, string>;
  readonly modes: ReadonlyMap<string, string>;
  readonly owners: ReadonlyMap<string, string>;
  /** The plain value of each new secret, by its name. */
  readonly secrets: ReadonlyMap<string, string>;
  /** The files that have secrets, and a mode which lets every account read them. */
  readonly exposed: readonly string[];
  /** The mounts that stay the node's own, by their absolute paths. */
  readonly left: ReadonlyMap<string, Uncopied>;
  readonly unsaved: MountsRead["unsaved"];
  /** The variables whose references were rewritten, by file. */
  readonly rewritten: ReadonlyMap<string, readonly string[]>;
}

export function proposeStack(
  project: ReadProject,
  found: ProjectSecrets,
  { role, node, login, siblings, isTaken }: StackSurroundings,
): ProposedStack {
  const { name, directory } = project.running;
  const secretPrefix = role.startsWith(toValidName(name)) ? role : name;
  const secretOf = new Map<string, string>();
  const secretFor = (variable: string, value: string): string =>
    cached(secretOf, value, () => newSecretName(secretPrefix, variable, [...secretOf.values()], isTaken));
  const env = [...project.variables].map(
    ([key, value]) => [key, found.variables.has(key) ? { secret: secretFor(key, value) } : value] as const,
  );

  const templateSecrets = new Map<string, string>();
  const variableFor = (variable: string, value: string): string => {
    const secret = secretFor(variable, value);
    templateSecrets.set(secret, secret);
    return secret;
  };

  const declared = siblings.flatMap(({ outer }) => outer.map(({ path }) => path));
  const undeclared = [...project.sources].filter(([path]) => !declared.includes(path));
  const allSources = undeclared.map(([path, file]) => ({
    path,
    name: nameWithin(path, directory),
    ...toStackSource(file, found.spans.get(path) ?? [], project, variableFor),
  }));
  const sources = allSources.filter(({ path }) => isWithin(path, directory));
  const outer = allSources
    .filter((source) => !sources.includes(source))
    .map(({ path, text, isTemplate }): OuterFile => {
      const stat = node.stat(path, scopeOf(path, directory));
      const attributes = typeof stat === "string" ? {} : { mode: stat.mode, ...portableOwner(stat, login) };
      // A name without an extension escapes the rules that keep the original out of git.
      return { path, source: path.slice(1).replace(/\W+/g, "-"), content: text, isTemplate, attributes };
    });

  const { copied, left } = withoutKnownSecrets(project.mounts, found.values);
  const mounted = [...[...copied.values()].flatMap((texts) => [...texts]), ...contextFilesOf(project)];
  const source = new Map([
    ...sources.map((source) => [source.name, source.text] as const),
    ...mounted.map(([path, text]) => [nameWithin(path, directory), text] as const),
  ]);

  const names = project.running.files.map((path) => nameWithin(path, directory));
  const usual = [MAIN_FILES, OVERRIDE_FILES].flatMap((files) => files.filter((file) => source.has(file)));
  const files = names.join() === usual.join() && MAIN_FILES.includes(names[0] ?? "") ? null : names;
  const attributes = [...attributesOf(project, [...source.keys()], node)];

  // A file with variables or secrets has a stricter default.
  const guarded = [
    ".env",
    ...sources.flatMap((source) => (source.isTemplate || !names.includes(source.name) ? source.name : [])),
  ];
  const templates = sources.flatMap((source) => (source.isTemplate ? source.name : []));
  const withSecrets = [...(found.variables.size > 0 ? [".env"] : []), ...templates];
  const isMounted = (path: string): boolean =>
    project.mounts.own.some((mount) => isWithin(`${directory}/${path}`, mount));
  const hasOwnMode = ([path, { type, mode }]: readonly [string, FoundPath]): boolean => {
    if (type === "directory") return mode !== "0755";
    // A stated mode would accept that every account reads a secret which the file gets later.
    return !isPublicText(mode) || withSecrets.includes(path) || (guarded.includes(path) && isMounted(path));
  };
  const owners = attributes.map(([path, stat]) => [path, Object.values(portableOwner(stat, login)).join(":")] as const);

  const isImplied = {
    COMPOSE_PROJECT_NAME: directory.endsWith(`/${name}`),
    COMPOSE_FILE: files === null,
    COMPOSE_PROFILES: project.profiles.length === 0,
  };

  return {
    role,
    name,
    directory,
    files,
    profiles: project.profiles,
    addsVariables: Object.entries(isImplied).some(([key, implied]) => !implied && !project.variables.has(key)),
    oneshots: findEndedServices(project),
    build: project.builds.flatMap(({ service, files }) => ("reason" in files ? [] : service)),
    env: new Map(env),
    source,
    outer,
    templates,
    templateSecrets,
    modes: new Map(attributes.filter(hasOwnMode).map(([path, { mode }]) => [path, mode])),
    owners: new Map(owners.filter(([, owner]) => owner !== "root:root")),
    exposed: attributes
      .filter(([path, { mode }]) => withSecrets.includes(path) && isPublicText(mode))
      .map(([path]) => path),
    secrets: new Map([...secretOf].map(([value, secret]) => [secret, value])),
    left,
    unsaved: project.mounts.unsaved,
    rewritten: new Map(allSources.map(({ name, rewritten }) => [name, rewritten])),
  };
}

/** Lists the mounts with files that a rebuilt machine would get neither from the role nor from a backup, unless `data` has them. */
export function listIncludedMounts({ left, unsaved, tracked, directory }: ProposedStack): readonly string[] {
  const isUntracked = (path: string): boolean => !tracked?.files.has(nameWithin(path, directory));
  return [...unsaved].filter(([path, files]) => left.has(path) && files.some(isUntracked)).map(([path]) => path);
}

/** Returns whether every account may read a file, and its owner may not run it. */
function isPublicText(mode: string): boolean {
  return (Number.parseInt(mode, 8) & 0o104) === 0o004;
}

/** A new machine has no other account than root and the login, so the others are written as numbers. */
function portableOwner(
  { owner, group, uid, gid }: FoundPath,
  login: string,
): Readonly<Record<"owner" | "group", string>> {
  const portable = (name: string, id: number | undefined): string =>
    name === "root" || name === login ? name : String(id ?? name);
  return { owner: portable(owner, uid), group: portable(group, gid) };
}

/** The name is also that of a Jinja variable, which the role's name keeps apart from the fleet's own. */
function newSecretName(
  role: string,
  variable: string,
  own: readonly string[],
  isTaken: (secret: string) => boolean,
): string {
  const base = `${role}_${variable.toLowerCase().replace(`${role}_`, "")}`
    .replace(/[\W_]+/g, "_")
    .replace(/^\d/, "stack_$&")
    .slice(0, 90);
  let name = base;
  for (let number = 2; own.includes(name) || isTaken(name); number++) name = `${base}_${number}`;
  return name;
}

function withoutKnownSecrets(
  { copied, left }: MountsRead,
  values: readonly string[],
): Pick<MountsRead, "copied" | "left"> {
  const secret = new Map(
    [...copied].flatMap(([mount, copies]) => {
      const found = findKnownSecret(copies, values);
      return found === null ? [] : [[mount, found] as const];
    }),
  );
  return { copied: new Map([...copied].filter(([mount]) => !secret.has(mount))), left: new Map([...left, ...secret]) };
}

/** A `.env` that the node lacks gets the attributes of the Compose file, because Compose fails if it cannot read one. */
function attributesOf(
  { running: { directory, files } }: ReadProject,
  names: readonly string[],
  node: NodeFiles,
): ReadonlyMap<string, FoundPath> {
  const paths = [".env", ...names].map((name) => `${directory}/${name}`);
  const all = [...new Set([...paths.flatMap(ancestorsOf), ...paths])].filter((path) => isWithin(path, directory));
  const entries = all.sort().flatMap((path) => {
    const own = node.stat(path, directory);
    const found = own === "missing" ? node.stat(files[0] ?? "", directory) : own;
    return typeof found === "string" ? [] : [[nameWithin(path, directory), found] as const];
  });
  return new Map(entries);
}

/** Returns the services that have ended successfully, and that nothing would start again. */
function findEndedServices({ running, value }: ReadProject): readonly string[] {
  return Object.entries(composeMap(value.services)).flatMap(([name, service]) => {
    const own = running.containers.filter(({ origin }) => origin?.service === name);
    const hasEnded = own.length > 0 && own.every(({ status, exitCode }) => status === "exited" && exitCode === 0);
    return hasEnded && !/^(always|unless-stopped)$/.test(asText(composeMap(service).restart)) ? name : [];
  });
}
