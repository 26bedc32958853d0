import { roleFilesDirectory } from "../../desired/layout.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { isWithin } from "../../kit/paths.ts";
import { secretFile } from "../../model/secret/managed-secret.ts";
import { contentText } from "../../model/text-content.ts";
import type { SecretCipher } from "../../ports/secret-cipher.ts";
import { modelOf } from "../../resources/compose/compose-spec.ts";
import { stackInputs } from "../../resources/compose/stack-parts.ts";
import { recipientsOf } from "../secrets/secret.ts";
import type { Candidate, ImportContext } from "./import-context.ts";
import { draftFiles, type ImportDraft, type LoadedDraft, loadDraft, withRole, withWrites } from "./import-draft.ts";
import type { WorkloadNote } from "./machine/reported-workloads.ts";
import { findEqualFiles, matchLoadedRole } from "./match-role.ts";
import { findSecrets } from "./projects/find-secrets.ts";
import { findVendoredSource } from "./projects/own-application.ts";
import {
  buildNotes,
  findBuildObstacle,
  findDifferingContainers,
  listNames,
  stackNotes,
} from "./projects/project-notes.ts";
import { isObstacle, type ProjectObstacle } from "./projects/project-obstacle.ts";
import { type ProposedStack, proposeStack, type TrackedSource } from "./projects/proposed-stack.ts";
import { NO_FINDINGS, toStackFindings } from "./projects/stack-findings.ts";
import { findStackNeeds } from "./projects/stack-needs.ts";
import { type RoleMember, stackRoleWrites } from "./projects/stack-role.ts";
import {
  suppliedBuildsOf,
  withoutPublicAttributes,
  withoutTrackedSecrets,
  withTrackedSource,
} from "./projects/tracked-source.ts";

/** A new role, with the stacks that it has so far. */
export interface RoleDraft {
  readonly role: string;
  readonly members: readonly RoleMember[];
  readonly draft: ImportDraft;
  readonly loaded: LoadedDraft;
}

export interface AddedStack extends RoleMember {
  readonly draft: ImportDraft;
  readonly loaded: LoadedDraft;
  readonly notes: readonly WorkloadNote[];
  /** Set if a takeover would change its containers. */
  readonly differing: ProjectObstacle | null;
}

/** Adds a stack that takes the project's files from the repository, or else one with a copy of them, and says why. */
export async function addStack(
  candidate: Candidate,
  start: RoleDraft,
  context: ImportContext,
): Promise<AddedStack | ProjectObstacle> {
  const { tracked, running, checkouts } = candidate;
  const vendored = findVendoredSource(start.draft.files, start.role, running.name);
  if (vendored !== undefined || tracked === undefined) return addFromSource(candidate, start, context, vendored);

  const referenced =
    typeof tracked === "string" ? { detail: tracked } : await addFromSource(candidate, start, context, tracked);
  if ("stack" in referenced) return referenced;

  const copied = await addFromSource(candidate, start, context);
  if (isObstacle(copied)) return copied;
  const replacement = checkouts.length > 0 ? "" : ", until you replace it with source: /PATH";
  return {
    ...copied,
    notes: [`Copied, because ${referenced.detail}. Only the copy is deployed${replacement}.`, ...copied.notes],
  };
}

async function addFromSource(
  candidate: Candidate,
  start: RoleDraft,
  context: ImportContext,
  tracked?: TrackedSource,
): Promise<AddedStack | ProjectObstacle> {
  const { project } = candidate;
  const found = findSecrets(project);
  if (isObstacle(found)) return found;

  const supplied = suppliedBuildsOf(project, tracked);
  const unbuildable = findBuildObstacle(
    project.builds.filter((build) => !supplied.includes(build)),
    found.values,
  );
  if (unbuildable !== null) return unbuildable;

  const files = draftFiles(start.draft);
  const proposed = proposeStack(
    project,
    tracked === undefined ? found : withoutTrackedSecrets(found, project, tracked),
    {
      role: start.role,
      node: context.node,
      login: context.before.work.target.user,
      siblings: start.members.map(({ stack }) => stack),
      isTaken: (secret) => files.read(secretFile(secret)) !== undefined,
    },
  );
  const stack =
    tracked === undefined ? readyForVendoring(proposed, candidate) : withTrackedSource(proposed, project, tracked);

  const added = await addIfFaithful(candidate, stack, start, context);
  if (isObstacle(added)) return added;
  const notes = [...stackNotes(stack, added.findings, found.guessable), ...buildNotes(project, supplied)];
  return { ...added, notes: [...notes, ...added.notes] };
}

/** A later commit of the application may delete any of its files. */
function readyForVendoring(stack: ProposedStack, { checkouts }: Candidate): ProposedStack {
  const names = [...stack.source.keys()].filter((name) =>
    checkouts.some(({ path }) => isWithin(`${stack.directory}/${name}`, path)),
  );
  return withoutPublicAttributes(stack, new Map(names.map((name) => [name, {}])));
}

/** Adds a proposed stack to its role, if it is valid and reproduces the project. */
async function addIfFaithful(
  { project, preview, processes }: Candidate,
  stack: ProposedStack,
  { role, members, draft: start, loaded: earlier }: RoleDraft,
  { run, cipher, node, networks, all }: ImportContext,
): Promise<AddedStack | ProjectObstacle> {
  const writes = stackRoleWrites(role, [...members, { stack, findings: NO_FINDINGS }], "enforce");
  const draft = withRole(withWrites(await withSecrets(start, stack, cipher), writes), role);
  const loaded = await loadDraft(draft, run);
  const own = loaded.diagnostics.filter(
    (diagnostic) => !earlier.diagnostics.some((old) => isSameDiagnostic(old, diagnostic)),
  );
  const error = own.find(({ severity }) => severity === "error") ?? own.find(({ isErrorIfNew }) => isErrorIfNew);
  if (error !== undefined || !("work" in loaded)) return invalidStackObstacle(stack, error);

  const equalFiles = await findEqualFiles(role, project, stack.tracked, loaded, run);
  const match = matchLoadedRole(project, role, draft, loaded, node, equalFiles);
  if (!("stack" in match)) return isObstacle(match) ? match : unfaithfulObstacle(stack, match.differences);

  const { services, shipped } = modelOf(match.stack);
  const { files } = stackInputs(loaded.work.roles.find(({ name }) => name === role)?.resources ?? [], "");
  const texts = [...files]
    .filter(([path]) => shipped.includes(path))
    .map(([path, { content }]) => [path, contentText(content)] as const);
  const needs = findStackNeeds(match.stack, loaded.work.roles, networks, all);
  const findings = toStackFindings(match.stack, needs, processes, new Map(texts));

  const notes = [
    ...own.filter(({ code }) => code === "compose-unsupported").map(({ message }) => `Warning: ${message}.`),
    ...own.filter(({ code }) => code === "mount-unshipped").map(({ message, hint }) => `Warning: ${message}. ${hint}`),
  ];
  return {
    stack,
    findings,
    draft,
    loaded,
    notes,
    differing: findDifferingContainers(project.running, services, preview),
  };
}

async function withSecrets(draft: ImportDraft, { secrets }: ProposedStack, cipher: SecretCipher): Promise<ImportDraft> {
  const recipients = secrets.size === 0 ? [] : recipientsOf(draft.files);
  const writes = await Promise.all(
    [...secrets].map(async ([name, value]) => ({
      path: secretFile(name),
      text: await cipher.encrypt(value, recipients),
    })),
  );
  return { ...withWrites(draft, writes), secrets: new Map([...draft.secrets, ...secrets]) };
}

function isSameDiagnostic(one: Diagnostic, other: Diagnostic): boolean {
  return one.code === other.code && one.file === other.file && one.message === other.message;
}

/** Points at the file on the node, since the one in the repository is not written. */
function invalidStackObstacle({ role, name, directory }: ProposedStack, error?: Diagnostic): ProjectObstacle {
  if (error === undefined) throw new Error(`the role ${role} is invalid without an error`);
  if (error.code === "conflicting-resources") {
    const next = `Move this one to a directory of its own, with its data, and start it there with -p ${name}. Then import again.`;
    return { reason: "invalid", detail: `another project or role uses ${directory} too: ${error.message}`, next };
  }
  const source = `${roleFilesDirectory(role)}${name}`;
  const place = error.file.startsWith(`${source}/`) ? `${directory}${error.file.slice(source.length)}: ` : "";
  const key = place !== "" && error.key !== "" ? `${error.key}: ` : "";
  return { reason: "invalid", detail: `${place}${key}${error.message}`, next: `${error.hint} Then import again.` };
}

function unfaithfulObstacle({ tracked }: ProposedStack, differences: readonly string[]): ProjectObstacle {
  const names = listNames(differences);
  const detail = tracked
    ? `${tracked.source} differs from the node in ${names}`
    : `a role would not reproduce ${names}`;
  return { reason: "invalid", detail, next: "Write its role by hand; see rollcall manual compose" };
}
