import type { Node } from "../../desired/desired-state.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { isWithin } from "../../kit/paths.ts";
import type { FileTrustCode } from "../../model/document/trust-change.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { PathWrite } from "../../resources/path-write.ts";
import {
  containsTrustPaths,
  conventionalHomeOwner,
  realPathOf,
  trustCodeOf,
} from "../../resources/paths/trust-paths.ts";
import { linkTarget } from "../../simulation/files/file-tree.ts";
import type { Assignment } from "../../units/contract.ts";
import { renderedFor } from "../keep/manual-change.ts";
import { includedFilesOf, type Reference, referenceTo } from "./file-references.ts";
import type { Statement } from "./file-statements.ts";
import { writeStatements } from "./write-statements.ts";

/** All that a node's units declare for one path that grants access. */
export interface AccessFile {
  readonly code: FileTrustCode;
  readonly statements: readonly Statement[];
  /** Identifies the statements, including what they abbreviate. */
  readonly digest: string;
  readonly writes: readonly UnitWrite[];
}

export interface UnitWrite extends PathWrite {
  readonly resource: DeclaredResource;
  readonly unit: Assignment;
}

/** Returns the paths through which these units grant access on a node, with what they declare for each. */
export function findAccessFiles(node: Node, units: readonly Assignment[]): ReadonlyMap<string, AccessFile> {
  const declared = units.flatMap((unit) =>
    unit.resources.flatMap((resource) =>
      writesOf(resource).map(
        (write): UnitWrite => ({
          path: write.path,
          effect: write.effect,
          mode: write.mode,
          owner: write.owner,
          group: write.group,
          preserve: write.preserve,
          resource,
          unit,
        }),
      ),
    ),
  );
  const byPath = Map.groupBy(declared, resolverOf(declared));
  const files = new Map<string, AccessFile>();
  const references: Reference[] = [];

  // Each file that is found may refer to others, such as the target of a link, so the search repeats until none does.
  for (let known = -1; known < references.length;) {
    known = references.length;
    for (const [path, writes] of byPath) {
      const code = files.has(path) ? null : codeOf(path, writes, references);
      if (code === null) continue;
      const file = accessFile(code, writes, node);
      if (file.statements.length === 0) continue;
      files.set(path, file);
      references.push(...referencesOf(path, file));
    }
  }
  return files;
}

const writeCache = new WeakMap<DeclaredResource, readonly PathWrite[]>();

function writesOf(resource: DeclaredResource): readonly PathWrite[] {
  const writes = writeCache.get(resource) ?? resourceType(resource.spec.type).writes(resource);
  writeCache.set(resource, writes);
  return writes;
}

const MAX_LINKS = 8;

/** Returns a function that names the file that a write reaches, through the system's links and the declared ones. */
function resolverOf(writes: readonly PathWrite[]): (write: PathWrite) => string {
  const links = writes.flatMap(({ path, effect }) =>
    effect.kind === "link" ? [{ from: realPathOf(path), to: linkTarget(path, effect.target) }] : [],
  );
  return ({ path }) => {
    let real = realPathOf(path);
    for (let step = 0; step < MAX_LINKS; step += 1) {
      const link = links.find(({ from }) => real.startsWith(`${from}/`));
      if (link === undefined || trustCodeOf(real) !== null) break;
      real = realPathOf(`${link.to}${real.slice(link.from.length)}`);
    }
    return real;
  };
}

function codeOf(path: string, writes: readonly PathWrite[], references: readonly Reference[]): FileTrustCode | null {
  const own = trustCodeOf(path) ?? references.find(({ pattern }) => pattern.test(path))?.code ?? null;
  // Scripts read files such as /etc/passwd far more often than they write them.
  if (own === "system-trust" && writes.every(({ effect }) => effect.kind === "script")) return null;
  if (own !== null) return own;
  if (writes.some(setsIdBits)) return "setuid";

  const account = writes.flatMap(({ effect }) => (effect.kind === "home" ? effect.account : []))[0];
  const owner = account ?? conventionalHomeOwner(path);
  if (owner !== null && writes.some((write) => controlsContent(write, owner))) return "ssh-keys";
  if (containsTrustPaths(path) && writes.some((write) => controlsContent(write, "root"))) return "system-trust";
  if (!writes.some(({ effect }) => effect.kind === "fetched" && effect.isTree)) return null;
  return references.find(({ prefix }) => isWithin(prefix, path))?.code ?? null;
}

/** The setgid bit of a directory only passes its group on, so only the modes of files count. */
export function setsIdBits({ effect, mode }: PathWrite): boolean {
  if (effect.kind === "fetched" && effect.isTree) return false;
  if (effect.kind !== "directory") return hasBits(mode, 0o6000);
  return effect.recurses && hasBits(effect.fileMode ?? mode, 0o6000);
}

/** Returns whether a write to a directory decides what is in it, or lets someone other than `account` decide. */
function controlsContent({ effect, mode, owner, group }: PathWrite, account: string): boolean {
  if (effect.kind === "link" || effect.kind === "fetched") return true;
  if (effect.kind !== "directory") return false;
  const isOther = (name: string | undefined): boolean => name !== undefined && name !== "root" && name !== account;
  const isWritable = hasBits(mode, 0o002) || (hasBits(mode, 0o020) && isOther(group));
  return effect.purges || effect.recurses || isOther(owner) || isWritable;
}

function hasBits(mode: string | undefined, bits: number): boolean {
  return (Number.parseInt(mode ?? "0", 8) & bits) !== 0;
}

function accessFile(code: FileTrustCode, writes: readonly UnitWrite[], node: Node): AccessFile {
  const parts = writes.map((write) => {
    const { resource, unit } = write;
    const rendered = renderedFor(node, resource);
    const index = writesOf(resource).findIndex(({ effect }) => effect === write.effect);
    const by = unit.registeredAt === null ? rendered.spec.id : unit.unit;
    return writeStatements(writesOf(rendered)[index] ?? write, code, by);
  });

  // Several roles may declare the same thing.
  const distinct = new Map(parts.map((part) => [JSON.stringify(part.map(({ exact }) => exact)), part]));
  const statements = [...distinct.values()].flat();
  const digest = sha256Hex(JSON.stringify(statements.map(({ exact }) => exact))).slice(0, 32);
  return { code, statements, digest, writes };
}

function referencesOf(path: string, { code, statements, writes }: AccessFile): readonly Reference[] {
  if (writes.every(({ effect }) => effect.kind === "script")) return [];
  const targets = writes.flatMap(({ effect }) => (effect.kind === "link" ? linkTarget(path, effect.target) : []));
  // A setuid file refers to itself, so that an archive which supplies its content is found.
  const paths = code === "setuid" ? [path] : targets;
  return [...paths.map((path) => referenceTo(path, code)), ...includedFilesOf(path, statements, code)];
}
