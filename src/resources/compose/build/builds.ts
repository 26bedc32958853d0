import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { isWithin, relativePath } from "../../../kit/paths.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { builtImageName } from "../../../model/node/image-build.ts";
import { contentText, textContent } from "../../../model/text-content.ts";
import { hasSecretTraces } from "../../../templates/jinja/secret-marks.ts";
import type { ResourceProblem } from "../../contract.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { asText, type ComposeMap, composeMap, isComposeMap, resolvePath } from "../project/compose-value.ts";
import type { ProjectLoader } from "../project/load-project.ts";
import { assignments } from "../project/normalize-service.ts";
import type { Project } from "../project/service-inputs.ts";
import { isRendered } from "../project/stack-files.ts";
import type { StackBuild } from "../project/stack-model.ts";
import { parseDockerIgnore, selectEntries } from "./docker-ignore.ts";
import { imagesOfDockerfile } from "./dockerfile-images.ts";
import { adviseOnRemoteContext } from "./remote-context.ts";

/** The others reach the node's files, network or other images. */
const ALLOWED_KEYS = ["context", "dockerfile", "dockerfile_inline", "args", "target", "labels"];

const UNREADABLE_DOCKERFILE = /^\s*$|\0|^[^\n]*\r[^\n]+$/;

/** A context travels to each node in one script. */
export const MAX_CONTEXT_FILES = 1000;
const MAX_MEBIBYTES = 16;

interface Refusal {
  readonly why: string;
  readonly hint: string;
  readonly missingPath?: string;
}

/** Returns the name by which Compose knows a service's image. */
export function composeImageName(project: string, name: string, { image }: ComposeMap): string {
  return asText(image) || `${project}-${name}`;
}

/** Reads the builds of the active services under `build`, and returns them by the names that Compose gives their images. */
export function readBuilds(
  spec: ComposeSpec,
  services: readonly (readonly [name: string, definition: ComposeMap])[],
  project: Project,
  loader: ProjectLoader,
): { readonly builds: ReadonlyMap<string, StackBuild>; readonly problems: readonly ResourceProblem[] } {
  const builds = new Map<string, StackBuild>();
  const problems: ResourceProblem[] = [];
  const refuse = (name: string, { why, ...advice }: Refusal): void => {
    const message = `${name} cannot be built, because ${why}`;
    problems.push(loader.place(["services", name, "build"], { code: "compose-unsupported", message, ...advice }));
  };

  for (const [name, definition] of services.filter(([key]) => spec.build?.includes(key))) {
    const image = composeImageName(spec.name, name, definition);
    const read = refuseDefinition(name, definition, project, loader) ?? readBuild(name, definition, project, spec);
    const outcome = "why" in read ? read : (refuseSecondBuild(image, read, builds.get(image)) ?? read);
    if ("why" in outcome) refuse(name, outcome);
    else if (!builds.has(image)) builds.set(image, outcome);

    if ("dockerfile" in outcome && UNREADABLE_DOCKERFILE.test(outcome.dockerfile)) {
      const message = `the Dockerfile of ${name} is empty, is not UTF-8 text, or ends its lines with CR alone`;
      const hint = "Give it instructions, and save it as UTF-8 with LF line ends.";
      problems.push(
        loader.place(["services", name, "build"], { code: "invalid-value", message, hint, ...ERROR_IF_NEW }),
      );
    }
  }

  for (const build of builds.values()) {
    const refusal = refuseChainedBuild(build, builds);
    if (refusal !== null) refuse(build.service, refusal);
  }
  return { builds, problems };
}

function refuseDefinition(name: string, service: ComposeMap, project: Project, loader: ProjectLoader): Refusal | null {
  const { build, image } = service;
  if (build === undefined) return { why: "it has no build", hint: "Add one, or remove it from the stack's build." };
  if (!loader.isWrittenIn(project.directory, name, "build", build))
    return {
      why: "its build is inherited, merged, or in a file of a subdirectory",
      hint: "Write the whole build in one Compose file directly in source.",
    };

  const other = Object.keys(composeMap(build)).find((key) => !ALLOWED_KEYS.includes(key) && !key.startsWith("x-"));
  if (other !== undefined)
    return { why: `its build has ${other}`, hint: `Use only ${ALLOWED_KEYS.join(", ")}, or build it in CI.` };
  if (asText(image).includes("@") || asText(image).length > 100)
    return { why: "its image has a digest or a very long name", hint: "Remove image, or give it a short name." };
  return null;
}

function refuseSecondBuild(name: string, build: StackBuild, first: StackBuild | undefined): Refusal | null {
  return first === undefined || first.image === build.image
    ? null
    : { why: `${first.service} builds another image named ${name}`, hint: "Give each its own image." };
}

/** A built image gets its name only when its service changes, so a build from that name would use the previous image. */
function refuseChainedBuild(build: StackBuild, builds: ReadonlyMap<string, StackBuild>): Refusal | null {
  const withoutLatest = (image: string): string => image.replace(/:latest$/, "");
  const needed = imagesOfDockerfile(build).map(withoutLatest);
  const [name, base] = [...builds].find(([image]) => needed.includes(withoutLatest(image))) ?? [];
  if (base === undefined) return null;
  const hint =
    base === build
      ? "Give the service's image another name than its base."
      : "Make both stages of one Dockerfile, and give each service its target.";
  return { why: `its Dockerfile uses ${name}, which ${base.service} builds`, hint };
}

function buildKeysOf({ build }: ComposeMap): ComposeMap {
  return isComposeMap(build) ? build : { context: build };
}

/** Returns where the node has the context of a service's build, and its Dockerfile. */
export function buildPathsOf(
  definition: ComposeMap,
  directory: string,
): readonly [context: string, dockerfile: string] {
  const keys = buildKeysOf(definition);
  const context = resolvePath(asText(keys.context) || ".", directory);
  return [context, resolvePath(asText(keys.dockerfile) || "Dockerfile", context)];
}

function readBuild(service: string, definition: ComposeMap, project: Project, spec: ComposeSpec): StackBuild | Refusal {
  const { directory, files, variables } = project;
  const keys = buildKeysOf(definition);
  const written = asText(keys.context) || ".";
  const [context, dockerfilePath] = buildPathsOf(definition, directory);
  const isNodesOwn = context === "/" || (/^[/~]/.test(written) && !isWithin(context, directory));
  if (isNodesOwn || written.includes(":")) {
    const hint = written.includes(":")
      ? adviseOnRemoteContext(written, service, project)
      : "Move it there or declare it above the stack, and write a relative path.";
    return { why: `its context ${written} is not in source`, hint };
  }

  const inline = keys.dockerfile_inline === undefined ? undefined : textContent(asText(keys.dockerfile_inline));
  const dockerfile = inline ?? files.get(dockerfilePath)?.content;
  if (dockerfile === undefined)
    return {
      why: `source has no ${relativePath(`${directory}/`, dockerfilePath)}`,
      hint: "Add it, or fix its name.",
      missingPath: dockerfilePath,
    };

  const filesAt = (some: readonly string[]): StackBuild["files"] =>
    some.flatMap((path) => {
      const content = files.get(path)?.content;
      return content === undefined ? [] : { name: path.slice(context.length + 1), content };
    });

  const ignoreList = readIgnoreList(context, dockerfilePath, project);
  const { paths, emptyDirectories } = selectContext(context, project, parseDockerIgnore(ignoreList));
  const shipped = filesAt(paths);
  if (
    paths.length > MAX_CONTEXT_FILES ||
    shipped.reduce((sum, file) => sum + file.content.size, 0) > MAX_MEBIBYTES * 2 ** 20
  )
    return {
      why: `its context has more than ${MAX_CONTEXT_FILES} files or ${MAX_MEBIBYTES} MiB`,
      hint: "List what it does not need in .dockerignore, or build it in CI.",
    };

  const settings = {
    args: valuesOf(assignments(keys.args ?? null), variables),
    labels: valuesOf(assignments(keys.labels ?? null), new Map()),
    target: asText(keys.target) || undefined,
  };

  const templates = paths.filter((path) => isRendered(path, files, spec));
  const texts = [dockerfile, ...templates.flatMap((path) => files.get(path)?.content ?? [])].map(contentText);
  if ([stableJson(settings), ...texts].some(hasSecretTraces))
    return {
      why: "a secret would stay in its image",
      hint: "Give it to the container instead, and list a template with secrets in .dockerignore.",
    };

  const platform = asText(definition.platform) || undefined;
  const sums = shipped.map(({ name, content }) => [name, content.sha256, content.isExecutable === true]);
  const inputs = { settings, platform, dockerfile: dockerfile.sha256, files: sums };
  // Nodes have images under this hash, so a change of its form would rebuild and recreate them all.
  const hash = sha256Hex(stableJson(emptyDirectories.length === 0 ? inputs : { ...inputs, empty: emptyDirectories }));
  const image = builtImageName(composeImageName(spec.name, service, definition), hash);

  return {
    service,
    image,
    dockerfile: contentText(dockerfile),
    files: shipped,
    emptyDirectories,
    settings,
    platform,
    context: { path: context, ignoreList },
    paths: inline === undefined ? [...paths, dockerfilePath] : paths,
  };
}

/** A Dockerfile can have its own list. */
function readIgnoreList(context: string, dockerfile: string, { files }: Project): string {
  const list = files.get(`${dockerfile}.dockerignore`) ?? files.get(`${context}/.dockerignore`);
  return list === undefined ? "" : contentText(list.content);
}

/** Returns what is not ignored of a context's shipped files and directories. */
function selectContext(
  context: string,
  { files }: Project,
  isIgnored: (name: string) => boolean,
): { readonly paths: readonly string[]; readonly emptyDirectories: readonly string[] } {
  const names = [...files.keys()]
    .filter((path) => isWithin(path, context))
    .map((path) => path.slice(context.length + 1));
  const sent = selectEntries(names, isIgnored);
  return { paths: sent.files.map((name) => `${context}/${name}`), emptyDirectories: sent.emptyDirectories };
}

/** A name without a value takes that of the variable, and is left out if there is none. */
function valuesOf(written: ComposeMap, variables: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(written).flatMap(([name, value]) => {
      const known = value === null ? variables.get(name) : asText(value);
      return known === undefined ? [] : [[name, known]];
    }),
  );
}
