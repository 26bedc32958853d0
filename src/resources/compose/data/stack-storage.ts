import { isWithin } from "../../../kit/paths.ts";
import { HOST_PATH } from "../../../model/data/unasked-storage.ts";
import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { composeMap } from "../project/compose-value.ts";
import { interpolate, type VariableLookup } from "../project/interpolate.ts";
import { engineName, objectsUsedBy, type Project } from "../project/service-inputs.ts";
import type { Mount, ServiceModel, StackStorage } from "../project/stack-model.ts";
import { isSystemPath } from "./moved-data.ts";

/** Names a volume that has no name, such as an image's `VOLUME`. */
const TARGET_KEY = /^([\w.-]+):\/\P{Cc}*$/u;

/** The node takes a subdirectory literally, and reads one on each line. */
const NO_PLAIN_PATH = /[*?\p{Cc}]|\/\.\.(\/|$)/u;

const RUNTIME_TARGET = /^\/(run|var\/run)(\/|$)/;

export function readStackStorage(
  spec: ComposeSpec,
  services: readonly ServiceModel[],
  project: Project,
  lookUp: VariableLookup,
): { readonly storage: readonly StackStorage[]; readonly problems: readonly ResourceProblem[] } {
  const volumes = new Map(
    Object.keys(composeMap(project.value.volumes)).map((key) => [engineName(project, "volumes", key), key]),
  );
  const stated = new Map(
    Object.entries(spec.data ?? {}).map(([key, use]) => [
      nodeKeyOf(withVariables(key, lookUp), spec, project),
      { key, use },
    ]),
  );

  const found = new Map<string, StackStorage>();
  const add = (place: string, unstated: Unstated): void => {
    const written = stated.get(unstated.nodeKey)?.use;
    const use = typeof written === "object" ? "include" : written;
    const places = [...new Set([...(found.get(unstated.nodeKey)?.places ?? []), place])];
    found.set(unstated.nodeKey, {
      ...unstated,
      use: use === "include" ? "covered" : (use ?? unstated.use),
      stated: use,
      ...(typeof written === "object" && { dump: written }),
      places,
    });
  };

  for (const service of services)
    for (const mount of service.mounts.filter((candidate) => mayHoldData(candidate, stated.has(candidate.source)))) {
      const key = volumes.get(mount.source);
      const definition = composeMap(composeMap(project.value.volumes)[key ?? ""]);
      add(
        placeOf(service, mount),
        mount.kind === "volume" ? ofVolume(mount, key, definition) : ofPath(mount, service, spec),
      );
    }

  // Only `data` can name the volume of an image.
  for (const [nodeKey, { key }] of stated) {
    const service = TARGET_KEY.exec(key)?.[1];
    if (service !== undefined && services.some(({ name }) => name === service))
      add(key, { key, nodeKey, source: null, use: "covered" });
  }

  // It can also leave a subdirectory out of the backup.
  const mounted = [...found.values()];
  for (const [nodeKey, { key, use }] of stated) {
    const parent = findParent(nodeKey, mounted);
    const isSubdirectory = parent !== undefined && isSavedAsFiles(parent) && !NO_PLAIN_PATH.test(nodeKey);
    if (found.has(nodeKey) || !isSubdirectory) continue;
    if (use === "disposable" || use === "external")
      found.set(nodeKey, { key, nodeKey, source: null, use, stated: use, places: [] });
  }

  const storage = [...found.values()].map((one) => (isOnlyRead(one, services) ? { ...one, isOnlyRead: true } : one));
  const unknown = [...stated].filter(([nodeKey]) => !found.has(nodeKey));
  return {
    storage,
    problems: [
      ...unknown.map(([nodeKey, { key }]) => unknownKey(key, mounted, findParent(nodeKey, mounted))),
      ...storage.flatMap(shareProblems),
      ...storage.flatMap((stackStorage) => dumpProblems(stackStorage, storage, services, project)),
    ],
  };
}

/**
 * The directory behind a volume has no target, and is known by that volume. What is only read, or holds sockets and
 * process ids, counts only if `data` states it.
 */
function mayHoldData({ kind, source, target, isWritable, isObjectFile }: Mount, isStated: boolean): boolean {
  const isBehindVolume = target === "" && !isObjectFile;
  if (kind === "shipped" || isBehindVolume || (kind === "path" && isSystemPath(source))) return false;
  return isStated || (isWritable && !RUNTIME_TARGET.test(target));
}

function placeOf({ name }: ServiceModel, { isObjectFile, source, target }: Mount): string {
  return `${name}:${isObjectFile ? source : target}`;
}

function isOnlyRead({ nodeKey }: StackStorage, services: readonly ServiceModel[]): boolean {
  const own = services.flatMap(({ mounts }) => mounts).filter(({ source }) => source === nodeKey);
  return own.length > 0 && !own.some(({ isWritable }) => isWritable);
}

type Unstated = Omit<StackStorage, "stated" | "places">;

function ofVolume({ source }: Mount, key: string | undefined, definition: ReturnType<typeof composeMap>): Unstated {
  const { driver = "local", driver_opts: options } = definition;
  const { type, device } = composeMap(options);
  if (driver === "local" && options === undefined)
    return { key: key ?? source, nodeKey: source, source, use: "covered" };
  const isDirectory = driver === "local" && (type === "none" || type === "bind") && typeof device === "string";
  const named = { key: key ?? source, nodeKey: source };
  return isDirectory
    ? { ...named, source: device, use: useOutside(device) }
    : { ...named, source: null, use: "uncovered" };
}

function ofPath(mount: Mount, service: ServiceModel, { directory }: ComposeSpec): Unstated {
  const { kind, source, target } = mount;
  const place = `${service.name}:${target}`;
  if (kind === "anonymous") return { key: place, nodeKey: place, source: null, use: "possible" };
  if (!isWithin(source, directory)) return { key: source, nodeKey: source, source, use: useOutside(source) };
  const use = service.storage.includes(mount) ? "covered" : "possible";
  return { key: `.${source.slice(directory.length)}`, nodeKey: source, source, use };
}

function useOutside(path: string): Unstated["use"] {
  return HOST_PATH.test(path) ? "uncovered" : "presumed";
}

/** A key that names no known variable is taken literally, because a path may contain a dollar sign. */
function withVariables(key: string, lookUp: VariableLookup): string {
  const { text, missing } = interpolate(key, lookUp);
  return missing.length === 0 ? text : key;
}

/** Returns the innermost storage of which a key names a subdirectory. */
function findParent(nodeKey: string, mounted: readonly StackStorage[]): StackStorage | undefined {
  const parents = mounted.filter((parent) => nodeKey.startsWith(`${parent.nodeKey}/`));
  return parents.toSorted((a, b) => b.nodeKey.length - a.nodeKey.length)[0];
}

function isSavedAsFiles({ use, dump }: StackStorage): boolean {
  return ["covered", "possible", "presumed"].includes(use) && dump === undefined;
}

function nodeKeyOf(key: string, { directory }: ComposeSpec, project: Project): string {
  if (TARGET_KEY.test(key)) return key;
  if (!/^[./]/.test(key)) {
    const [volume = "", ...below] = key.split("/").filter((part) => part !== "" && part !== ".");
    return [engineName(project, "volumes", volume), ...below].join("/");
  }

  const parts: string[] = [];
  for (const part of `${key.startsWith("/") ? "" : directory}/${key}`.split("/"))
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  return `/${parts.join("/")}`;
}

function unknownKey(key: string, storage: readonly StackStorage[], parent: StackStorage | undefined): ResourceProblem {
  if (parent !== undefined) {
    const rule =
      "A subdirectory can only be disposable or external, in storage whose files are backed up. Write its path without patterns.";
    return resourceError("invalid-value", "data", `${key} is only a part of ${parent.key}`, rule);
  }

  const known = storage.length === 0 ? "" : `It has ${storage.map((storage) => storage.key).join(", ")}. `;
  const hint = `${known}Write SERVICE:/TARGET for an image's volume.`;
  return resourceError("invalid-value", "data", `no service of the stack writes to ${key}`, hint);
}

function dumpProblems(
  { key, dump, places }: StackStorage,
  all: readonly StackStorage[],
  services: readonly ServiceModel[],
  project: Project,
): readonly ResourceProblem[] {
  if (dump === undefined) return [];

  const refuse = (why: string, hint: string): readonly ResourceProblem[] => [
    resourceError("invalid-value", "data", `${key} cannot be dumped, because ${why}`, hint),
  ];

  const service = services.find(({ name, isJob }) => name === dump.service && !isJob);
  if (service === undefined || !places.some((place) => place.startsWith(`${dump.service}:`)))
    return refuse(`no running service ${dump.service} writes to it`, "Name the service that mounts it.");
  if (service.replicas > 1) return refuse(`${service.name} has several containers`, "Run one.");
  if (all.some((storage) => storage.key !== key && storage.dump?.service === service.name))
    return refuse(`${service.name} has another dump`, "Keep all its data in one volume.");

  // Compose writes these into the container, and the copy gets only its mounts.
  const used = objectsUsedBy(composeMap(composeMap(project.value.services)[service.name]), project);
  const [written] =
    used.find(([, { environment, content }]) => environment !== undefined || content !== undefined) ?? [];
  if (written !== undefined)
    return refuse(
      `the copy of ${service.name} that loads it would lack ${written.replace(" ", ".")}`,
      "Give that a file, or use a variable.",
    );

  return service.hasHealthCheck
    ? []
    : refuse(`nothing says when ${service.name} is ready for a load`, "Give its healthcheck a test.");
}

const SYSTEM_DIRECTORY = /^\/(s?bin|boot|etc|lib\w*|usr|var(\/lib(\/(docker|rollcall))?)?)?$/;

function shareProblems({ key, nodeKey, source, stated }: StackStorage): readonly ResourceProblem[] {
  const isShare = source === null && !TARGET_KEY.test(nodeKey);
  const isSystem = source !== null && SYSTEM_DIRECTORY.test(source);
  if (stated !== "include" || !(isShare || isSystem)) return [];

  const message = `${key} cannot be included, because ${isShare ? "it is no directory of the node" : "a restore would replace the system"}`;
  return [resourceError("invalid-value", "data", message, "Mark it as external or disposable.")];
}
