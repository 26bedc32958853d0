import type { PathFact } from "../../model/node/node-facts.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { trustSubjectOf } from "../../resources/paths/trust-paths.ts";
import { asReportedFields } from "../../simulation/from-report.ts";
import { type FileContext, findStackUse } from "./file-context.ts";
import type { ManualChange } from "./manual-change.ts";

/** Why a manual change cannot be kept. */
export interface KeepRefusal {
  readonly code: "keep-secret" | "keep-untrusted" | "keep-unsupported" | "keep-waiting";
  readonly why: string;
}

/** What an audit says about keeping a manual change. `adopted` means that a waiting change already declares it. */
export type KeepOffer =
  | { readonly kind: "offered"; readonly change: ManualChange }
  | { readonly kind: "refused"; readonly why: string }
  | { readonly kind: "adopted" };

type Found = Omit<NonNullable<PathFact["found"]>, "sha256" | "target" | "empty">;

export interface KeptFile extends FileContext {
  readonly path: string;
  readonly found: Found;
  readonly declaredMode: string;
  readonly change: ManualChange;
  /** The directories above the file, by path. */
  readonly directories: ReadonlyMap<string, Found | null>;
}

const SPECIAL_BITS = 0o6000;
const bits = (mode: string): number => Number.parseInt(mode, 8);

/** Returns the directories above a path, starting with the root. */
export function directoriesFromRoot(path: string): readonly string[] {
  const parts = path.split("/").slice(1, -1);
  return ["/", ...parts.map((_, index) => `/${parts.slice(0, index + 1).join("/")}`)];
}

/** Judges a file by its path and metadata, before its content is read. Returns null if it may be kept. */
export function refuseFile(file: KeptFile): KeepRefusal | null {
  const { path, found, declaredMode, change } = file;
  const subject = trustSubjectOf(path);
  if (subject !== null)
    return { code: "keep-untrusted", why: `it configures ${subject}, which a node must not decide` };
  if ((bits(found.mode) & SPECIAL_BITS & ~bits(declaredMode)) !== 0)
    return { code: "keep-untrusted", why: `its mode ${found.mode} adds a setuid or setgid bit` };

  const [link] = [...file.directories].find(([, directory]) => directory?.type !== "directory") ?? [];
  if (link !== undefined) return { code: "keep-untrusted", why: `${link} is a link, or could not be read` };

  // A stack's files are often in a person's checkout. `keep` asks for a confirmation of their content instead.
  const writer = file.isOfStack && change.has("content") ? null : describeOtherWriter(file);
  if (writer !== null) return { code: "keep-untrusted", why: writer };
  if (!isPublic(file)) return { code: "keep-secret", why: "other accounts cannot read it, so it may hold a secret" };
  if (change.has("content") && found.size > MAX_TEXT_BYTES)
    return { code: "keep-unsupported", why: `it is larger than ${MAX_TEXT_BYTES / 1024} KiB` };
  return null;
}

/** Judges a file by its drift item, which has neither its size nor its directories. Returns null for other resources. */
export function refuseRecordedFile(
  item: Pick<RecordedItem, "declared" | "observed">,
  change: ManualChange,
  { login, resources }: { readonly login: string; readonly resources: readonly DeclaredResource[] },
): KeepRefusal | null {
  const declared = asReportedFields(item.declared);
  if (typeof declared.path !== "string") return null;

  const { mode, owner, group, acl } = asReportedFields(item.observed);
  const found: Found = {
    type: "file",
    mode: String(mode),
    owner: String(owner),
    group: String(group),
    size: 0,
    ...(Array.isArray(acl) ? { acl: acl.map(String) } : {}),
  };
  const declaredMode = String(declared.mode ?? mode);
  const context = { login, privateGroup: login, ...findStackUse(declared.path, resources) };
  return refuseFile({ ...context, path: declared.path, found, declaredMode, change, directories: new Map() });
}

/** Says who could have made the edit, apart from root and the login. Returns null if nobody could. */
export function describeOtherWriter(file: KeptFile): string | null {
  const { found, change, directories, writingServices } = file;
  if (writingServices.length > 0 && change.has("content"))
    return `the container of ${writingServices.join(", ")} can write it`;

  // An owner can always change the mode and then write. Only root can change the owner, so that alone can be trusted.
  const isOnlyOwnership = !change.has("content") && !change.has("mode") && (bits(found.mode) & 0o200) === 0;
  if ((!hasTrustedOwner(found, file) && !isOnlyOwnership) || isSharedForWriting(found, file))
    return "an account other than root can write it";

  for (const [path, directory] of directories) {
    if (directory === null) continue;
    // In a sticky directory, others could have created the file, but then it would not belong to root.
    const isSticky = (bits(directory.mode) & 0o1000) !== 0;
    if (!hasTrustedOwner(directory, file) || (isSharedForWriting(directory, file) && !isSticky))
      return `an account other than root can replace it, through ${path}`;
  }
  return null;
}

function hasTrustedOwner({ uid, owner }: Found, { login }: FileContext): boolean {
  return isRoot(uid, owner) || owner === login;
}

function isRoot(id: number | undefined, name: string): boolean {
  return id === undefined ? name === "root" : id === 0;
}

/** With an ACL, the group bits are its mask, so any named account may have them. */
function isSharedForWriting({ mode, gid, group, acl }: Found, { privateGroup }: FileContext): boolean {
  const hasTrustedGroup = acl === undefined && (isRoot(gid, group) || group === privateGroup);
  return (bits(mode) & 0o002) !== 0 || ((bits(mode) & 0o020) !== 0 && !hasTrustedGroup);
}

/**
 * Content enters the repository only if every account on the node could read it, both before and after the edit. The
 * directories above a stack's file do not count, because a home is private whatever it holds.
 */
function isPublic({ found, declaredMode, change, directories, isOfStack }: KeptFile): boolean {
  const readers = change.has("content") ? 0o004 : 0o044;
  const isReachable =
    isOfStack || [...directories.values()].every((directory) => (bits(directory?.mode ?? "0") & 0o001) !== 0);
  return (
    [found.mode, declaredMode].every((mode) => (bits(mode) & readers) !== 0) && (isReachable || !change.has("content"))
  );
}
