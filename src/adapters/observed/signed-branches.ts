import type { ForeignCommit } from "../../model/observed/foreign-commit.ts";
import type { SignatureProblem, SignatureVerdict, Signed } from "../../ports/parcel-signatures.ts";
import { commitText, isHere, parentsOf } from "../git/git-objects.ts";
import { runGit } from "../git/git-process.ts";
import { fetchRefs, type GitRefusal, hasRemote } from "../git/git-remote.ts";

/** What main says of who may write the record. */
export interface SigningRules {
  /** `roster/allowed_signers` of main where it lists a key for the record; null: the record needs no signature. */
  readonly signers: Uint8Array | null;
  /** Stands in what is signed: the record of another fleet does not count. */
  readonly fleet: string;
  /** The id that an unmerged commit gives a fleet without one. Commits are signed for both, so they survive that merge. */
  readonly nextFleet?: string | null;
  /** A key was given to this process, so that it signs also where that is not asked for yet. */
  readonly signsAnyway: boolean;
}

/** How commits of the record are signed and judged (DESIGN §4). */
export interface StateSigning {
  rules(): Promise<SigningRules>;
  /** null: there is no key here. */
  sign(text: Uint8Array, rules: SigningRules): Promise<Signed | SignatureProblem | null>;
  verify(text: Uint8Array, signature: Uint8Array, signers: Uint8Array): Promise<SignatureVerdict>;
}

export interface Believed {
  /** The newest commit whose signature counts, or the tip where none is needed; null: there is none. */
  readonly commit: string | null;
  /** Newer ones that were passed over, the newest first. */
  readonly foreign: readonly ForeignCommit[];
}

export const UNSIGNED: StateSigning = {
  rules: async () => ({ signers: null, fleet: "none", signsAnyway: false }),
  sign: async () => null,
  verify: async () => ({ kind: "problem", detail: "nothing is verified", hint: null }),
};

/** Commits that are passed over before it is said that nobody with a listed key wrote here. */
const MAX_FOREIGN = 1000;

export class SignedBranches {
  readonly #directory: string;
  readonly #signing: StateSigning;
  /** Verdicts on commits, by signers' file and fleet: neither changes while a run goes on. */
  readonly #judged = new Map<string, string | null>();
  #objection: Promise<GitRefusal | null> | undefined;

  constructor(directory: string, signing: StateSigning) {
    this.#directory = directory;
    this.#signing = signing;
  }

  async isRequired(): Promise<boolean> {
    return (await this.#signing.rules()).signers !== null;
  }

  /** `ref`: on the remote, for commits that a shallow clone lacks. */
  async believed(tip: string | null, ref: string): Promise<Believed> {
    const rules = await this.#signing.rules();
    if (tip === null || rules.signers === null) return { commit: tip, foreign: [] };
    const foreign: ForeignCommit[] = [];
    for (let commit: string | undefined = tip; commit !== undefined && foreign.length < MAX_FOREIGN; ) {
      const why = await this.#objectionTo(commit, { ...rules, signers: rules.signers });
      if (why === null) return { commit, foreign };
      foreign.push({ commit, why });
      const [parent] = await parentsOf(this.#directory, commit);
      commit = parent === undefined || (await this.#reached(parent, ref)) ? parent : undefined;
    }
    return { commit: null, foreign };
  }

  /** Whether a commit of the record was written by who may; also true of any where no signature is needed. */
  async counts(commit: string): Promise<boolean> {
    const { signers, fleet } = await this.#signing.rules();
    return signers === null || (await this.#objectionTo(commit, { signers, fleet })) === null;
  }

  /** Why this process must not begin what it would have to record; null: it may. */
  objection(): Promise<GitRefusal | null> {
    this.#objection ??= this.#tried();
    return this.#objection;
  }

  /** What stands below the subject, and is signed with it. */
  async trailers(run: { readonly runId: string; readonly epoch: number } | null): Promise<string> {
    const { fleet, nextFleet, signers, signsAnyway } = await this.#signing.rules();
    if (signers === null && !signsAnyway) return "";
    const fleets = [...new Set([fleet, nextFleet ?? fleet])].map((id) => `Fleet: ${id}`);
    return ["", ...fleets, ...(run === null ? [] : [`Run: ${run.runId}`, `Epoch: ${run.epoch}`]), ""].join("\n");
  }

  /** Whether to sign what is there is news enough: the list of main may soon ask for it. */
  async wantsSignature(tip: string | null): Promise<boolean> {
    const { signers, signsAnyway } = await this.#signing.rules();
    if (tip === null || signers !== null || !signsAnyway) return false;
    return withoutSignature((await commitText(this.#directory, tip)).toString("latin1")) === null;
  }

  /** The same commit with a signature, as `git commit -S` makes it; itself where no signature is needed. */
  async signed(commit: string): Promise<string | GitRefusal> {
    const rules = await this.#signing.rules();
    if (rules.signers === null && !rules.signsAnyway) return commit;
    const text = await commitText(this.#directory, commit);
    const answer = await this.#signing.sign(text, rules);
    if (answer?.kind !== "signed") return rules.signers === null ? commit : refusalOf(answer);
    const header = `gpgsig ${answer.signature.trimEnd().replaceAll("\n", "\n ")}\n`;
    const end = text.indexOf("\n\n") + 1;
    const input = Buffer.concat([text.subarray(0, end), Buffer.from(header), text.subarray(end)]);
    const { code, out, err } = await runGit(this.#directory, ["hash-object", "-t", "commit", "-w", "--stdin"], {
      input,
    });
    if (code !== 0) throw new Error(`git cannot store a signed commit: ${err}`);
    const signed = out.toString("latin1").trim();
    // Whether this key counts was asked before anything was written.
    this.#judged.set(signed, null);
    return signed;
  }

  async #objectionTo(commit: string, rules: { readonly signers: Uint8Array; readonly fleet: string }) {
    const known = this.#judged.get(commit);
    if (known !== undefined) return known;
    const why = await this.#judge(await commitText(this.#directory, commit), rules);
    this.#judged.set(commit, why);
    return why;
  }

  async #judge(text: Buffer, { signers, fleet }: { readonly signers: Uint8Array; readonly fleet: string }) {
    const parts = withoutSignature(text.toString("latin1"));
    if (parts === null) return "it has no signature";
    if (!mayBeListed(parts.signature, signers)) return "its key is not in roster/allowed_signers";
    if (!parts.text.slice(parts.text.indexOf("\n\n")).split("\n").includes(`Fleet: ${fleet}`))
      return "it is signed for another fleet";
    const bytes = [parts.text, parts.signature].map((part) => Buffer.from(part, "latin1")) as [Buffer, Buffer];
    const verdict = await this.#signing.verify(...bytes, signers);
    return verdict.kind === "good" ? null : verdict.detail;
  }

  /** A shallow clone has the newest commit alone; more is fetched only when that one does not count. */
  async #reached(commit: string, ref: string): Promise<boolean> {
    if (await isHere(this.#directory, commit)) return true;
    if (!(await hasRemote(this.#directory))) return false;
    await fetchRefs(this.#directory, [ref], [`--deepen=${MAX_FOREIGN}`]);
    return isHere(this.#directory, commit);
  }

  /** A signature is tried before anything is done: a key may be missing, locked, or not listed. */
  async #tried(): Promise<GitRefusal | null> {
    const rules = await this.#signing.rules();
    if (rules.signers === null) return null;
    const text = Buffer.from("may this key write the observed state?");
    const answer = await this.#signing.sign(text, rules);
    if (answer?.kind !== "signed") return refusalOf(answer);
    const verdict = await this.#signing.verify(text, Buffer.from(answer.signature), rules.signers);
    if (verdict.kind === "good") return null;
    return refusalOf({
      kind: "problem",
      detail: `the signing key of this machine may not sign it: ${verdict.detail}`,
      hint: LISTED,
    });
  }
}

const LISTED = 'add its public key to roster/allowed_signers on main, with namespaces="git"';

function refusalOf(problem: SignatureProblem | null): GitRefusal {
  return {
    kind: "failed",
    code: "record-key",
    message: `this fleet requires a signed record, and ${problem?.detail ?? "this machine has no signing key"}`,
    hint: problem?.hint ?? `set ROLLCALL_SIGNING_KEY_FILE to a private key, and ${LISTED}`,
  };
}

/** To ask ssh-keygen takes longer than to push a commit: most keys that are not listed are found here. */
function mayBeListed(signature: string, signers: Uint8Array): boolean {
  const wire = Buffer.from(signature.replace(/-----[^-]*-----/g, ""), "base64");
  if (wire.length < 14) return false;
  // PROTOCOL.sshsig: six letters, the version, and the key with its length before it.
  const key = wire.subarray(14, 14 + wire.readUInt32BE(10));
  return /-cert-v01@/.test(key.toString("latin1")) || Buffer.from(signers).includes(key.toString("base64"));
}

/** A commit as it was before it was signed, and its signature. */
function withoutSignature(text: string): { readonly text: string; readonly signature: string } | null {
  const end = text.indexOf("\n\n");
  const found = /^gpgsig (.*(?:\n .*)*)\n/m.exec(text);
  if (found === null || found.index > end) return null;
  const signature = `${(found[1] ?? "").replaceAll("\n ", "\n")}\n`;
  return { text: text.slice(0, found.index) + text.slice(found.index + found[0].length), signature };
}
