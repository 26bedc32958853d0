import type { ForeignCommit } from "../../model/observed/foreign-commit.ts";
import type { SignatureProblem, SignatureVerdict, SignedResult } from "../../ports/parcel-signatures.ts";
import { commitText, hasCommit, parentsOf } from "../git/git-objects.ts";
import { runGit } from "../git/git-process.ts";
import { fetchRefs, type GitRefusal, hasRemote } from "../git/git-remote.ts";

/** The rules from the main branch about who may write observed state. */
export interface SigningRules {
  /**
   * The content of `roster/allowed_signers` on main, or null if it lists no key for observed state and no signature is
   * required.
   */
  readonly signers: Uint8Array | null;
  /** The fleet ID. It is part of the signed text, so that commits from another fleet are rejected. */
  readonly fleet: string;
  /**
   * The ID that an unmerged commit assigns to a fleet that has none. Commits are signed for both IDs, so they survive
   * that merge.
   */
  readonly nextFleet?: string | null;
  /** True if this process was given a signing key, in which case it signs even if that is not required yet. */
  readonly signsAnyway: boolean;
}

/** Signs and verifies commits of observed state. */
export interface StateSigning {
  rules(): Promise<SigningRules>;
  /** Signs the text, or returns null if this machine has no signing key. */
  sign(text: Uint8Array, rules: SigningRules): Promise<SignedResult | SignatureProblem | null>;
  verify(text: Uint8Array, signature: Uint8Array, signers: Uint8Array): Promise<SignatureVerdict>;
}

export interface TrustedCommit {
  /** The newest commit with a valid signature, the tip if no signature is required, or null if there is neither. */
  readonly commit: string | null;
  /** The newer, untrusted commits that were skipped, newest first. */
  readonly foreign: readonly ForeignCommit[];
}

export const UNSIGNED: StateSigning = {
  rules: async () => ({ signers: null, fleet: "none", signsAnyway: false }),
  sign: async () => null,
  verify: async () => ({ kind: "problem", detail: "nothing is verified", hint: null }),
};

/** The maximum number of untrusted commits to skip while searching for a trusted one. */
const MAX_FOREIGN = 1000;

export class SignedBranches {
  readonly #directory: string;
  readonly #signing: StateSigning;
  /** Caches why each commit is untrusted, or null if it is trusted. The signing rules do not change during a run. */
  readonly #judged = new Map<string, string | null>();
  #objection: Promise<GitRefusal | null> | undefined;

  constructor(directory: string, signing: StateSigning) {
    this.#directory = directory;
    this.#signing = signing;
  }

  async isRequired(): Promise<boolean> {
    return (await this.#signing.rules()).signers !== null;
  }

  /** Finds the newest trusted commit at or before `tip`. `ref` is used to fetch history that a shallow clone lacks. */
  async believed(tip: string | null, ref: string): Promise<TrustedCommit> {
    const rules = await this.#signing.rules();
    if (tip === null || rules.signers === null) return { commit: tip, foreign: [] };

    const foreign: ForeignCommit[] = [];
    for (let commit: string | undefined = tip; commit !== undefined && foreign.length < MAX_FOREIGN;) {
      const why = await this.#objectionTo(commit, { ...rules, signers: rules.signers });
      if (why === null) return { commit, foreign };
      foreign.push({ commit, why });
      const [parent] = await parentsOf(this.#directory, commit);
      commit = parent === undefined || (await this.#ensureFetched(parent, ref)) ? parent : undefined;
    }
    return { commit: null, foreign };
  }

  /** Returns true if the commit has a valid signature or the fleet does not require one. */
  async counts(commit: string): Promise<boolean> {
    const { signers, fleet } = await this.#signing.rules();
    return signers === null || (await this.#objectionTo(commit, { signers, fleet })) === null;
  }

  /** Returns the reason why this process cannot write observed state, or null if it can. */
  objection(): Promise<GitRefusal | null> {
    this.#objection ??= this.#testSigningKey();
    return this.#objection;
  }

  /** Returns the trailers of the commit message, which bind the signature to this fleet and run. */
  async trailers(run: { readonly runId: string; readonly epoch: number } | null): Promise<string> {
    const { fleet, nextFleet, signers, signsAnyway } = await this.#signing.rules();
    if (signers === null && !signsAnyway) return "";
    const fleets = [...new Set([fleet, nextFleet ?? fleet])].map((id) => `Fleet: ${id}`);
    return ["", ...fleets, ...(run === null ? [] : [`Run: ${run.runId}`, `Epoch: ${run.epoch}`]), ""].join("\n");
  }

  /**
   * Returns true if the unsigned tip should be signed now even without other changes, because main may soon require
   * signatures.
   */
  async wantsSignature(tip: string | null): Promise<boolean> {
    const { signers, signsAnyway } = await this.#signing.rules();
    if (tip === null || signers !== null || !signsAnyway) return false;
    return withoutSignature((await commitText(this.#directory, tip)).toString("latin1")) === null;
  }

  /**
   * Returns the ID of a signed copy of the commit, as `git commit -S` would create. Returns the same ID if no signature
   * is needed.
   */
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
    // The key was verified before the first write, so this commit is trusted.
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

  /** Makes sure that `commit` is available, deepening a shallow clone if necessary. */
  async #ensureFetched(commit: string, ref: string): Promise<boolean> {
    if (await hasCommit(this.#directory, commit)) return true;
    if (!(await hasRemote(this.#directory))) return false;
    await fetchRefs(this.#directory, [ref], [`--deepen=${MAX_FOREIGN}`]);
    return hasCommit(this.#directory, commit);
  }

  /** Makes a test signature before any work starts, because the key may be missing, locked or not listed. */
  async #testSigningKey(): Promise<GitRefusal | null> {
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

/** Rejects most unlisted keys quickly, without the cost of running ssh-keygen. */
function mayBeListed(signature: string, signers: Uint8Array): boolean {
  const wire = Buffer.from(signature.replace(/-----[^-]*-----/g, ""), "base64");
  if (wire.length < 14) return false;
  // In PROTOCOL.sshsig, a 6-byte magic and a 4-byte version precede the length-prefixed public key.
  const key = wire.subarray(14, 14 + wire.readUInt32BE(10));
  return /-cert-v01@/.test(key.toString("latin1")) || Buffer.from(signers).includes(key.toString("base64"));
}

/** Splits a commit into its signed text and its signature, or returns null if it is unsigned. */
function withoutSignature(text: string): { readonly text: string; readonly signature: string } | null {
  const end = text.indexOf("\n\n");
  const found = /^gpgsig (.*(?:\n .*)*)\n/m.exec(text);
  if (found === null || found.index > end) return null;
  const signature = `${(found[1] ?? "").replaceAll("\n ", "\n")}\n`;
  return { text: text.slice(0, found.index) + text.slice(found.index + found[0].length), signature };
}
