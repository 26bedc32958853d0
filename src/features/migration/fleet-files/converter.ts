import { fileDigest, tracksExecutableBits } from "../../../desired/executable-bits.ts";
import { fileKind, roleFilesDirectory, roleManifestPath, roleOfFile } from "../../../desired/layout.ts";
import { cached, once } from "../../../kit/cached.ts";
import { type FileContent, withExecutableBit } from "../../../model/file-content.ts";
import { textContent } from "../../../model/text-content.ts";
import { readYaml, withConvertedValue } from "../../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { ConvertedRole, FileConversion, FileConverter } from "../../../ports/file-converter.ts";
import { readCounting } from "./convert-roster.ts";
import { listDroppedKeys } from "./dropped-keys.ts";
import { convertRole, EARLIER_VERSION, EarlierFleet, isEarlierFleetFile, isJinjaRole } from "./earlier-fleet.ts";
import { renderRegistered } from "./render-simple-template.ts";
import { rewriteFiles, rewriteRole } from "./rewrite-files.ts";
import type { EarlierRole } from "./role-conversion.ts";
import { jinjaRoleDigests, plainRoleDigests } from "./stored-digests.ts";

/** Lets the core load the files of version 2, which a fleet's old commits have for ever. */
export const FILE_CONVERTER: FileConverter<DesiredFiles> = {
  convert: convertInMemory,
  rewrite: rewriteFiles,
  rewriteRole(files, name) {
    const fleet = new EarlierFleet(files);
    const role = fleet.isWhole ? undefined : fleet.role(name);
    return role === undefined ? [] : rewriteRole(role);
  },
  readCounting,
  renderRegistered,
  versionOfRole(path, manifest, fleetFile) {
    const { source } = readYaml(path, manifest);
    const isEarlier = isEarlierFleetFile(fleetFile) || (source !== null && isJinjaRole({ source }));
    return isEarlier ? EARLIER_VERSION : undefined;
  },
};

/** The core caches a parsed file by its content, so commits that share a file must share its conversion too. */
const rosterFiles = new WeakMap<FileContent, Map<unknown, FileContent>>();

function convertInMemory(files: DesiredFiles): FileConversion | null {
  const fleet = new EarlierFleet(files);
  if (fleet.isEmpty) return null;

  const roles = new Map<string, LoadedRole | null>();
  const loadRole = (name: string): LoadedRole | null =>
    cached(roles, name, () => {
      const role = fleet.role(name);
      return role === undefined ? null : loadEarlierRole(role);
    });

  const read = (path: string): FileContent | undefined => {
    const content = files.read(path);
    if (content === undefined) return undefined;

    const role = roleOfFile(path);
    if (role !== null) return loadRole(role)?.contents.get(path) ?? content;

    const convert = fleet.rosterConversion(path);
    if (convert === undefined) return content;
    const known = cached(rosterFiles, content, () => new Map<unknown, FileContent>());
    return cached(known, fileKind(path).kind, () => withConvertedValue(content, convert));
  };
  return { isWholeFleet: fleet.isWhole, read, roleOf: (name) => loadRole(name)?.converted() };
}

interface LoadedRole {
  /** The manifest, and the files that change. */
  readonly contents: ReadonlyMap<string, FileContent>;
  converted(): ConvertedRole | undefined;
}

/** The last conversion of each manifest. It holds while the role's files, and the variables that it asked for, are the same. */
const lastLoaded = new WeakMap<
  object,
  { readonly inputs: string; readonly variables: readonly string[]; readonly role: LoadedRole }
>();

function loadEarlierRole(role: EarlierRole): LoadedRole {
  const { name, source, files, valuesOf } = role;
  const own = files.paths.filter((path) => path.startsWith(roleFilesDirectory(name)));
  const inputsWith = (variables: readonly string[]): string =>
    JSON.stringify([
      tracksExecutableBits(files),
      own.map((path) => [path, fileDigest(files, path), files.read(path)?.isExecutable, files.storedAs?.get(path)]),
      variables.map((variable) => [...valuesOf(variable)]),
    ]);

  const last = lastLoaded.get(source);
  if (last !== undefined && last.inputs === inputsWith(last.variables)) return last.role;

  const asked = new Set<string>();
  const loaded = convertForLoading({
    ...role,
    valuesOf(variable) {
      asked.add(variable);
      return valuesOf(variable);
    },
  });
  lastLoaded.set(source, { inputs: inputsWith([...asked]), variables: [...asked], role: loaded });
  return loaded;
}

function convertForLoading(role: EarlierRole): LoadedRole {
  const { name, files } = role;
  const { manifest, texts, diagnostics } = convertRole(role);

  const contents = new Map<string, FileContent>();
  for (const [path, text] of texts)
    contents.set(path, withExecutableBit(textContent(text), files.read(path)?.isExecutable === true));
  const stored = files.read(roleManifestPath(name));
  if (stored !== undefined)
    contents.set(
      roleManifestPath(name),
      withConvertedValue(stored, () => manifest),
    );

  // Only a role that is loaded with its files needs its digests.
  const converted = once(() => {
    const digests = isJinjaRole(role) ? jinjaRoleDigests(role) : plainRoleDigests(role);
    const droppedKeys = listDroppedKeys(role.source.value);
    return digests && { ...digests, diagnostics, droppedKeys, wasPartlyChecked: isJinjaRole(role) };
  });
  return { contents, converted };
}
