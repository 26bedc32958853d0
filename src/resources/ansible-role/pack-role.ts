import { cached } from "../../kit/cached.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { baseName } from "../../kit/paths.ts";
import { decodePlainText } from "../../kit/text.ts";
import type { FileContent } from "../../model/file-content.ts";
import { textContent } from "../../model/text-content.ts";
import { containsSecret, filterMark } from "../../templates/jinja/secret-marks.ts";
import type { PackedResource } from "../capabilities/packing.ts";
import type { ShippedFiles } from "../contract.ts";
import { textOf } from "./analyze-role.ts";
import { type AnsibleRoleSpec, type InventoryNode, playbookPath } from "./ansible-role-spec.ts";

// A role travels as one text, its listing, in which every line starts with the name of its file. A diff of two listings
// therefore says where each change is. Digests cover the listing, so its form is a stored format.

const SETTINGS = "settings";
const MAX_LISTED_BYTES = 64 * 1024;

/** The files of a role that Ansible never loads. */
const UNUSED_FILE =
  /^(\.|(molecule|tests?|docs?)\/|(README|LICEN[CS]E|CHANGELOG|CONTRIBUTING)[^/]*$)|(^|\/)__pycache__\//i;

export const MAX_ROLE_BYTES = 64 * 1024 * 1024;

export function isOversized(files: ShippedFiles): boolean {
  return files.reduce((sum, file) => sum + file.content.size, 0) > MAX_ROLE_BYTES;
}

export function isRoleFile(name: string): boolean {
  return !UNUSED_FILE.test(name);
}

export function sourcesOf({
  source,
  dependencies = [],
  playbook_dir,
  project_dir = playbook_dir,
}: AnsibleRoleSpec): readonly string[] {
  return [source, ...dependencies, ...(project_dir === undefined ? [] : [project_dir])];
}

interface PackedFiles {
  readonly files: ShippedFiles;
  readonly lines: string;
  readonly sha256: string;
  /** The words of all files, which are the only variables of other nodes that the role can name. */
  readonly words: ReadonlySet<string>;
}

const packs = new WeakMap<ShippedFiles, Map<string, PackedFiles>>();

export function packRole(
  spec: AnsibleRoleSpec,
  role: string,
  read: (source: string) => ShippedFiles,
): PackedResource<AnsibleRoleSpec> {
  const { vars, params, hosts, secret_files, ...kept } = spec;
  const known = cached(packs, read(spec.source), () => new Map<string, PackedFiles>());
  const packed = cached(known, JSON.stringify([spec.dependencies, spec.playbook_dir, spec.project_dir]), () =>
    packFiles(spec, read),
  );
  const large = largeFiles(packed.files).map(({ name, content }) => [name, content.sha256]);

  const ownWords = new Set(hosts === undefined ? [] : JSON.stringify([vars, params]).match(/\w+/g));
  const settings = {
    role: spec.name,
    timeout_seconds: Math.ceil(spec.timeout / 1000),
    allow: spec.allow,
    skip: spec.skip,
    playbook_path: playbookPath(spec).join("/") || undefined,
    vars,
    params,
    secret_files,
    hosts: hosts?.map((host) => inventoryEntry(host, (name) => packed.words.has(name) || ownWords.has(name))),
    large_files: large.length === 0 ? undefined : Object.fromEntries(large),
  };

  return {
    spec: { ...kept, sha256: packed.sha256, directory: directoryName(role, spec) },
    content: textContent(settingsLines(settings) + packed.lines),
    files: packed.files,
  };
}

/** The name is readable in the usual case, and has a digest where only the id tells two uses apart. */
function directoryName(role: string, { id, name }: AnsibleRoleSpec): string {
  const isPlain = id === `ansible_role:${name}` && /^[\w.-]{1,100}$/.test(name);
  return `${role}+${isPlain ? name : sha256Hex(id).slice(0, 12)}`;
}

/** Converts the name of a file in `project_dir` to its path from the playbook. */
function fromPlaybook(directories: readonly string[], name: string): string {
  const prefix = directories.map((directory) => `${directory}/`).join("");
  return name.startsWith(prefix) ? name.slice(prefix.length) : `../${fromPlaybook(directories.slice(0, -1), name)}`;
}

function packFiles(spec: AnsibleRoleSpec, read: (source: string) => ShippedFiles): PackedFiles {
  const under = (prefix: string, files: ShippedFiles): ShippedFiles =>
    files.map(({ name, content }) => ({ name: `${prefix}/${name}`, content }));
  const project = spec.project_dir ?? spec.playbook_dir;

  const files = [
    ...[spec.source, ...(spec.dependencies ?? [])].flatMap((source) =>
      under(
        baseName(source),
        read(source).filter(({ name }) => isRoleFile(name)),
      ),
    ),
    ...(project === undefined ? [] : read(project)).map(({ name, content }) => ({
      name: `./${fromPlaybook(playbookPath(spec), name)}`,
      content,
    })),
  ];
  // Validation refuses such a role, so its files are not read.
  if (isOversized(files)) return { files, lines: "", sha256: sha256Hex(""), words: new Set() };

  const lines = files.map((file) => (listedText(file) === null ? "" : listedLines(file.name, listedText(file) ?? "")));
  return {
    files,
    lines: lines.join(""),
    sha256: sha256Hex(files.map(({ name, content }) => `${content.sha256} ${name}`).join("\n")),
    words: new Set(files.flatMap((file) => textOf(file).match(/\w+/g) ?? [])),
  };
}

/** Returns the files that the listing names only by their checksums. */
export function largeFiles(files: ShippedFiles): ShippedFiles {
  return files.filter((file) => listedText(file) === null);
}

const texts = new WeakMap<FileContent, string | null>();

function listedText({ name, content }: ShippedFiles[number]): string | null {
  if (/[|\p{Cc}]/u.test(name) || content.size > MAX_LISTED_BYTES) return null;
  return cached(texts, content, () => {
    const text = decodePlainText(content.bytes());
    // A secret's mark in a role's file must not be replaced by the secret.
    return text === undefined || /[\uE000\uE001]/.test(text) ? null : text;
  });
}

function listedLines(name: string, text: string): string {
  return text
    .split("\n")
    .map((line) => (line === "" ? `${name}|\n` : `${name}| ${line}\n`))
    .join("");
}

/**
 * Text with a secret is encoded once its value is known, and is marked so that Ansible never renders it. Until then it
 * may span lines, which must not get the listing's prefix.
 */
function settingsLines(settings: object): string {
  return listedLines(SETTINGS, JSON.stringify(settings, null, 2)).replace(/"(?:[^"\\]|\\.)*"/g, (literal) =>
    containsSecret(literal) ? `{ "__ansible_unsafe": ${filterMark(["to_json"], JSON.parse(literal))} }` : literal,
  );
}

/** Returns the settings of a listing whose secrets are still marks. Each text with a secret is null. */
export function readSettings(listing: FileContent): Readonly<Record<string, unknown>> {
  const withoutSecrets = new TextDecoder()
    .decode(listing.bytes())
    .replace(/\{ "__ansible_unsafe": \uE000[\s\S]*?\uE001 \}(?=,?\n)/g, "null");
  const lines = withoutSecrets.split("\n").filter((line) => line.startsWith(`${SETTINGS}|`));
  return JSON.parse(lines.map((line) => line.slice(SETTINGS.length + 1)).join(""));
}

/** Keeps only what the role can read of another node, so that other values neither travel nor start a rollout. */
function inventoryEntry(
  { name, address, groups = [], facts = {}, vars = {} }: InventoryNode,
  isRead: (name: string) => boolean,
): object {
  const known = {
    hostname: facts.hostname,
    fqdn: facts.fqdn,
    default_ipv4: facts.ipv4 && { address: facts.ipv4 },
    default_ipv6: facts.ipv6 && { address: facts.ipv6 },
  };
  const read = Object.entries(known).filter(([key]) => isRead(key) || isRead(`ansible_${key}`));
  const { inventory_hostname: hostname = name, groups: _groups, group_names: _names, ...own } = vars;

  return {
    node: name,
    name: hostname,
    groups,
    vars: {
      ansible_host: address,
      ...Object.fromEntries(read.map(([key, value]) => [`ansible_${key}`, value])),
      ansible_facts: isRead("ansible_facts") ? Object.fromEntries(read) : undefined,
      ...Object.fromEntries(Object.entries(own).filter(([key]) => isRead(key))),
    },
  };
}
