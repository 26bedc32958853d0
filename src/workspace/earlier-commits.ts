import type { DesiredState } from "../desired/desired-state.ts";
import { readRoleEntry } from "../desired/draft.ts";
import { type EarlierStages, readEarlierStages } from "../desired/earlier-stages.ts";
import { overlayWrites } from "../desired/edit/overlay.ts";
import { loadDesired } from "../desired/load-desired.ts";
import { loadWithCurrentNodes } from "../desired/with-current-nodes.ts";
import { loadWithPeers, type StateWithPeers } from "../desired/with-peers.ts";
import { type EarlierCommits, type LoadOptions, TODAY } from "../engine/deployed/earlier-commits.ts";
import { cached, once } from "../kit/cached.ts";
import { managedSecret, SECRETS_DIRECTORY, secretFile } from "../model/secret/managed-secret.ts";
import { ownerOf, parseUnit } from "../model/unit.ts";
import { EMPTY_OBSERVED_STATE } from "../observed/observed-state.ts";
import type { FileWrite } from "../ports/desired-editor.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import type { Repository } from "../ports/repository.ts";
import { unitsOf } from "../units/index.ts";
import { withTrustedParcels } from "./trusted-parcels.ts";

/** One call of git lists this many of main's commits, and any other commit takes several. */
const RECENT_COMMITS = 3000;

interface Main {
  /** The commit whose ancestors may be read, or null if there is none. */
  readonly commit: string | null;
  readonly files: DesiredFiles;
}

/** An earlier commit with its secrets in place, the commit of its peers, and that of those secrets. */
interface Sources {
  readonly key: string;
  readonly files: DesiredFiles;
  readonly later: DesiredFiles | undefined;
  readonly deployed: DesiredFiles;
}

/**
 * Reads the commits that nodes were last verified with. Observed state names them, and anyone who can write it could name
 * an unreviewed commit, so only ancestors of main are read. Without `signatures`, parcels are not verified.
 */
export function createAncestorReader(
  repository: Pick<Repository, "at" | "lineage" | "deepen" | "deletedFiles" | "firstParents">,
  main: Main,
  signatures: SignatureVerifier | null,
  now: Date,
): EarlierCommits {
  const ancestors = new Map<string, Promise<DesiredFiles | undefined>>();
  const states = new Map<string, DesiredState | null>();
  const statesWithPeers = new Map<string, StateWithPeers | null>();
  const stages = new Map<string, Promise<EarlierStages | null>>();

  const isAncestor = async (commit: string, of: string): Promise<boolean> => {
    const { descends, shallow } = await repository.lineage(of, commit);
    if (descends || !shallow || (await repository.deepen?.(of)) !== true) return descends;
    return (await repository.lineage(of, commit)).descends;
  };
  const recentCommits = once(
    async () => new Set(main.commit === null ? [] : await repository.firstParents?.(main.commit, RECENT_COMMITS)),
  );
  const isOnMain = async (commit: string): Promise<boolean> =>
    main.commit !== null &&
    (commit === main.commit || (await recentCommits()).has(commit) || isAncestor(commit, main.commit));
  const readAncestor = async (commit: string): Promise<DesiredFiles | undefined> =>
    (await isOnMain(commit)) ? repository.at(commit) : undefined;
  const filesAt = (commit: string) => cached(ancestors, commit, () => readAncestor(commit));
  const filesOrMain = async (commit: string) => (commit === TODAY.peers ? main.files : filesAt(commit));

  const render = (
    { key, files, later, deployed }: Sources,
    unit: string,
    options: LoadOptions,
  ): DesiredState | null => {
    const { currentNodes: names, secrets, peers, needsPeers } = options;
    const own = [key, ...(names ?? [])].join(" ");

    // Comparisons name no secrets, and a rotation must make no difference to them.
    const keys = secrets === undefined ? later : deployed;
    const withPeers =
      later &&
      cached(statesWithPeers, `${own} with ${peers} ${unit} ${secrets === undefined}`, () =>
        loadWithPeers(files, names ? main.files : later, ownerOf(unit), keys),
      );
    if (needsPeers) return withPeers && !withPeers.mayLackPeers ? withPeers.state : null;
    if (withPeers) return withPeers.state;

    return cached(states, own, () =>
      names ? loadWithCurrentNodes(files, main.files, names) : loadDesired(files).state,
    );
  };

  return {
    isAncestor,
    async listFrom(commit, count) {
      const head = commit === TODAY.peers ? main.commit : commit;
      return head === null ? [] : ((await repository.firstParents?.(head, count)) ?? []);
    },
    async deletedFiles(directories) {
      const deleted = main.commit === null ? undefined : await repository.deletedFiles?.(main.commit, directories);
      return Array.from(deleted ?? [], ([path, commit]) => ({
        path,
        read: async () => (await filesAt(commit))?.read(path),
      }));
    },
    stagesAt: (commit) =>
      cached(stages, commit, async () => {
        const files = await filesAt(commit);
        return files === undefined ? null : readEarlierStages(files, main.files);
      }),
    async rulesOf(commit, role) {
      const files = (await repository.at(commit)) ?? (await filesAt(commit));
      return (files && readRoleEntry(files, role).value?.value) ?? null;
    },
    async load(commit, unit, options = {}) {
      const { secrets = commit, peers } = options;
      const own = await filesOrMain(commit);
      const deployed = await filesOrMain(secrets);
      const later = peers === undefined ? undefined : await filesOrMain(peers);
      if (own === undefined || deployed === undefined || (peers !== undefined && later === undefined)) return null;

      const source = peers === TODAY.peers || later === undefined ? deployed : usableSecrets(deployed, later, unit);
      const rotated = own === source ? [] : rotatedSecretFiles(own, source);
      const files = rotated.length === 0 ? own : overlayWrites(own, rotated);
      const key = `${commit} ${rotated.length === 0 ? "" : secrets}`;
      const state = render({ key, files, later, deployed: rotated.length === 0 ? own : deployed }, unit, options);
      if (state === null || signatures === null || parseUnit(unit)?.kind !== "parcel") return state;

      const trust = { files, trusted: main.files, verifier: signatures, now, observedState: null, named: unit };
      return withTrustedParcels(state, trust);
    },
  };
}

/** Returns files with the secrets that a role had at the commit `deployed`, and with the later values of all others. */
function usableSecrets(deployed: DesiredFiles, later: DesiredFiles, unit: string): DesiredFiles {
  const rotated = rotatedSecretFiles(deployed, later);
  const state = rotated.length === 0 ? null : loadDesired(deployed).state;
  if (state === null) return deployed;
  const references = unitsOf(state, EMPTY_OBSERVED_STATE).find(({ id }) => id === unit)?.secrets ?? [];
  const used = new Set(references.map((reference) => secretFile(managedSecret(reference)?.name ?? "")));
  return overlayWrites(
    deployed,
    rotated.filter(({ path }) => !used.has(path)),
  );
}

/** Returns the later contents of the encrypted secrets that an earlier commit has. */
function rotatedSecretFiles(earlier: DesiredFiles, later: DesiredFiles): readonly FileWrite[] {
  return earlier.paths.flatMap((path) => {
    const content = path.startsWith(SECRETS_DIRECTORY) ? later.read(path) : undefined;
    return content === undefined || content.sha256 === earlier.read(path)?.sha256
      ? []
      : { path, text: content.bytes() };
  });
}
