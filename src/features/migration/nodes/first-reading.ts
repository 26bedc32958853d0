// Version 0.4.0 merged Compose files by these rules, and nodes have digests of the result. Some of the rules differ from
// Compose's. They must stay as they are, or an upgrade of rollcall would recreate containers.

import { type Document, isNode, isScalar, parseAllDocuments, visit } from "yaml";
import { cached } from "../../../kit/cached.ts";
import { directoryOf } from "../../../kit/paths.ts";
import {
  asText,
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  isComposeMap,
  isTrue,
  type KeyPath,
  resolvePath,
} from "../../../resources/compose/project/compose-value.ts";
import { interpolate, type VariableLookup } from "../../../resources/compose/project/interpolate.ts";
import { namesAsMap, withoutKey } from "../../../resources/compose/project/merge-services.ts";
import { assignments, convertKeys } from "../../../resources/compose/project/normalize-service.ts";
import type { StackFiles } from "../../../resources/compose/project/stack-files.ts";

interface Parsed {
  readonly value: ComposeMap;
  readonly replaced: readonly KeyPath[];
}

const MAX_NESTING = 10;

/** Merges files that the core has read without an error. */
export function firstReading(first: readonly string[], files: StackFiles, lookUp: VariableLookup): ComposeMap {
  const parsed = new Map<string, readonly Parsed[]>();
  const read = (path: string): readonly Parsed[] =>
    cached(parsed, path, () =>
      parse(new TextDecoder().decode(files.get(path)?.content.bytes() ?? new Uint8Array()), lookUp),
    );

  function load(paths: readonly string[], depth: number): ComposeMap {
    const directory = directoryOf(paths[0] ?? "");
    let project: ComposeMap = {};
    for (const document of depth > MAX_NESTING ? [] : paths.flatMap(read)) {
      const { include, services, networks, volumes, configs, secrets } = document.value;
      const included = composeList(include).map((entry) => {
        const written = composeList(isComposeMap(entry) ? entry.path : entry);
        return load(
          written.map((file) => resolvePath(asText(file), directory)),
          depth + 1,
        );
      });

      const own = {
        services: Object.fromEntries(
          Object.keys(composeMap(services)).map((name) => [name, extend(document, name, directory, 0)]),
        ),
        networks: composeMap(networks),
        volumes: composeMap(volumes),
        configs: withFiles(composeMap(configs), directory),
        secrets: withFiles(composeMap(secrets), directory),
      };
      const kept = document.replaced.reduce(withoutKey, project);
      project = [...included, own].reduce((all, entry) => composeMap(merge(all, entry)), kept);
    }
    return project;
  }

  function extend(document: Parsed, name: string, directory: string, depth: number): ComposeMap {
    const { extends: extended = null, ...written } = composeMap(composeMap(document.value.services)[name]);
    const own = normalize(written, directory);
    if (extended === null || depth >= MAX_NESTING) return own;

    const { file, service } = isComposeMap(extended) ? extended : { file: undefined, service: extended };
    const path = file === undefined ? null : resolvePath(asText(file), directory);
    const other = (path === null ? [document] : read(path)).findLast(({ value }) =>
      Object.hasOwn(composeMap(value.services), asText(service)),
    );
    if (other === undefined) return own;

    const base = extend(other, asText(service), path === null ? directory : directoryOf(path), depth + 1);
    const replaced = document.replaced.filter((keys) => keys[0] === "services" && keys[1] === name && keys.length > 2);
    return composeMap(merge(replaced.map((keys) => keys.slice(2)).reduce(withoutKey, base), own));
  }

  return load(first, 0);
}

function parse(text: string, lookUp: VariableLookup): readonly Parsed[] {
  const convert = (value: unknown): ComposeValue => {
    if (value === null || value === undefined) return null;
    if (Array.isArray(value)) return value.map(convert);
    if (typeof value !== "object") return interpolate(String(value), lookUp).text;
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, convert(member)]));
  };
  return [...parseAllDocuments(text, { merge: true, uniqueKeys: false, logLevel: "silent" })].flatMap((document) => {
    try {
      const replaced = takeReplacedKeys(document);
      return { value: composeMap(convert(document.toJS({ maxAliasCount: 2000 }))), replaced };
    } catch {
      // That version refused such a file, so no node has a digest of it.
      return [];
    }
  });
}

function takeReplacedKeys(document: Document): readonly KeyPath[] {
  const replaced: KeyPath[] = [];
  visit(document, {
    Pair(_key, pair, ancestors) {
      const tag = isNode(pair.value) ? pair.value.tag : undefined;
      if (tag !== "!reset" && tag !== "!override") return undefined;
      replaced.push(
        [...ancestors, pair].flatMap((pair) => ("key" in pair && isScalar(pair.key) ? String(pair.key.value) : [])),
      );
      return tag === "!reset" ? visit.REMOVE : undefined;
    },
  });
  return replaced;
}

function withFiles(objects: ComposeMap, directory: string): ComposeMap {
  return Object.fromEntries(
    Object.entries(objects).map(([key, definition]) => {
      const { file } = composeMap(definition);
      return [
        key,
        file === undefined ? definition : { ...composeMap(definition), file: resolvePath(asText(file), directory) },
      ];
    }),
  );
}

function normalize(service: ComposeMap, directory: string): ComposeMap {
  const variableFiles = (value: ComposeValue): ComposeValue =>
    composeList(value).map((entry) => {
      const written = isComposeMap(entry) ? entry : { path: entry };
      return { ...written, path: resolvePath(asText(written.path), directory) };
    });
  return convertKeys(service, {
    environment: assignments,
    labels: assignments,
    annotations: assignments,
    sysctls: assignments,
    depends_on: (value) => namesAsMap(value, null),
    networks: (value) => namesAsMap(value, null),
    volumes: (value) => Object.fromEntries(composeList(value).map((entry) => volumeEntry(entry, directory))),
    env_file: variableFiles,
    label_file: variableFiles,
  });
}

function volumeEntry(value: ComposeValue, directory: string): readonly [string, ComposeMap] {
  const volume = isComposeMap(value) ? value : parseShortVolume(asText(value));
  const target = resolvePath(asText(volume.target), "/");
  const source = volume.type === "bind" ? resolvePath(asText(volume.source), directory) : asText(volume.source);
  return [target, { ...volume, source, target, read_only: String(isTrue(volume.read_only)) }];
}

function parseShortVolume(text: string): ComposeMap {
  const [source = "", target, ...flags] = text.split(":");
  if (target === undefined) return { type: "volume", target: source };

  const options = flags.join(":").split(",");
  const others = options.filter((option) => !["", "ro", "rw"].includes(option));
  return {
    type: /^[./~]/.test(source) ? "bind" : "volume",
    source,
    target,
    read_only: String(options.includes("ro")),
    ...(others.length > 0 && { options: others }),
  };
}

function merge(earlier: ComposeValue | undefined, later: ComposeValue | undefined, key = ""): ComposeValue {
  if (earlier === undefined || earlier === null || later === undefined) return later ?? earlier ?? null;
  if (isComposeMap(earlier) && isComposeMap(later)) {
    if (key === "volumes" && Object.keys(later).every((target) => target.startsWith("/")))
      return { ...earlier, ...later };
    const own = (map: ComposeMap, key: string): ComposeValue | undefined =>
      Object.hasOwn(map, key) ? map[key] : undefined;
    const keys = [...new Set([...Object.keys(earlier), ...Object.keys(later)])];
    return Object.fromEntries(keys.map((key) => [key, merge(own(earlier, key), own(later, key), key)]));
  }

  if (typeof earlier === "string" && !Array.isArray(later)) return later;
  if (later === null || /^(command|entrypoint|test)$/.test(key)) return later ?? earlier;
  return [...composeList(earlier), ...composeList(later)];
}
