import {
  asText,
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  isComposeMap,
  isTrue,
  resolvePath,
} from "./compose-value.ts";
import { dependenciesAsMap, networksAsMap } from "./merge-services.ts";
import { SPELLING } from "./named-entries.ts";

type Converters = Readonly<Record<string, (value: ComposeValue) => ComposeValue>>;

/** Converts the listed keys of a service, and drops its extensions. */
export function convertKeys(service: ComposeMap, converters: Converters): ComposeMap {
  const entries = Object.entries(service).filter(([key]) => !key.startsWith("x-"));
  return Object.fromEntries(
    entries.map(([key, value = null]) => [key, Object.hasOwn(converters, key) ? converters[key]?.(value) : value]),
  );
}

/** Makes a service's paths absolute, so that it can be merged with one from another directory. */
export function withAbsolutePaths(service: ComposeMap, directory: string): ComposeMap {
  const files = (value: ComposeValue): ComposeValue =>
    composeList(value).map((entry) => normalizeEnvFile(entry, directory));
  return convertKeys(service, {
    volumes: (value) => composeList(value).map((entry) => normalizeVolume(entry, directory)),
    env_file: files,
    label_file: files,
  });
}

/** Returns the sources of a document's mounts, configs and secrets as they are written. */
export function writtenSources({ services, configs, secrets }: ComposeMap): readonly string[] {
  const membersOf = (section: ComposeValue | undefined): ComposeMap[] =>
    Object.values(composeMap(section)).map(composeMap);
  const volumes = membersOf(services).flatMap((service) => composeList(service.volumes));
  return [
    ...volumes.map((volume) => (isComposeMap(volume) ? volume : parseShortVolume(asText(volume))).source),
    ...[configs, secrets].flatMap(membersOf).map(({ file }) => file),
  ].map(asText);
}

/** Compose converts these after each file, so a `!reset` in the next one can remove a single entry. */
export function withListsAsMaps(service: ComposeMap): ComposeMap {
  return convertKeys(service, { networks: networksAsMap, depends_on: dependenciesAsMap });
}

/**
 * Converts the keys of a merged service that have several forms to one. `volumes` becomes a map by target, since a
 * later mount replaces an earlier one there.
 */
export function normalizeService({ network_mode, ...service }: ComposeMap): ComposeMap {
  return convertKeys(network_mode ? { ...service, network_mode } : service, {
    environment: assignments,
    labels: assignments,
    annotations: assignments,
    sysctls: assignments,
    volumes: (value) =>
      Object.fromEntries(composeList(value).map((entry) => [asText(composeMap(entry).target), entry])),
  });
}

export function assignments(value: ComposeValue): ComposeMap {
  if (isComposeMap(value)) return value;
  return Object.fromEntries(
    composeList(value).map((entry) => {
      const [, name = "", assigned = null] = /^([^=]*)(?:=(.*))?$/s.exec(asText(entry)) ?? [];
      return [name, assigned];
    }),
  );
}

/** Compose takes `~name` for a file in root's home, and not for the home of an account. */
export function resolveComposePath(written: string, directory: string): string {
  return resolvePath(written.replace(/^~/, "~/"), directory);
}

function normalizeEnvFile(value: ComposeValue, directory: string): ComposeMap {
  const written = isComposeMap(value) ? value : { path: value };
  return { ...written, path: resolveComposePath(asText(written.path), directory) };
}

function normalizeVolume(value: ComposeValue, directory: string): ComposeMap {
  const volume = isComposeMap(value) ? value : parseShortVolume(asText(value));
  const target = resolvePath(asText(volume.target), "/");
  const source = volume.type === "bind" ? resolveComposePath(asText(volume.source), directory) : asText(volume.source);
  const read_only = String(isTrue(volume.read_only));

  return {
    ...volume,
    source,
    target,
    read_only,
    ...(volume.target !== target && { [SPELLING]: asText(volume.target) }),
  };
}

/** `options` is always set, because the short form has other defaults than the long one. */
function parseShortVolume(text: string): ComposeMap {
  const [source = "", target, ...flags] = text.split(":");
  if (target === undefined) return { type: "volume", target: source, options: [] };

  const options = flags.join(":").split(",");
  return {
    type: /^[./~]/.test(source) ? "bind" : "volume",
    source,
    target,
    read_only: String(options.lastIndexOf("ro") > options.lastIndexOf("rw")),
    options: options.filter((option) => !["", "ro", "rw"].includes(option)),
  };
}
