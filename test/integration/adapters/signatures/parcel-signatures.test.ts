import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, readdirSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { parcelSigner } from "../../../../src/adapters/signatures/sign-parcel.ts";
import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { newKey } from "../../features/parcels/parcel-trial.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const STATEMENT = "rollcall parcel\n";

let directory = "";
let key: ReturnType<typeof newKey>;
let other: ReturnType<typeof newKey>;
let socket = "";
beforeEach(() => {
  [key, other] = [newKey("octocat"), newKey("other")];
  socket = `${temporaryDirectory()}/agent`;
  directory = temporaryDirectory();
  vi.stubEnv("TMPDIR", directory);
  vi.stubEnv("SSH_AUTH_SOCK", undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  expect(readdirSync(directory), "no file is left behind").toEqual([]);
});

async function signed(): Promise<string> {
  const answer = await parcelSigner({}).sign(STATEMENT, key.file, bytes(""));
  if (answer.kind !== "signed") throw new Error(answer.detail);
  return answer.signature;
}

const verify = async (signers: string, { statement = STATEMENT, signature = "" } = {}) =>
  parcelVerifier.verify(statement, bytes(signature || (await signed())), bytes(signers));

describe("a parcel signature", () => {
  it("is accepted when any line of allowed_signers permits its key for parcels", async () => {
    expect(await verify(key.line)).toEqual({ kind: "good", signer: "octocat" });
    const record = key.line.replace("rollcall-parcel", "git").replace("octocat", "the-record");
    expect(await verify(record + key.line)).toEqual({ kind: "good", signer: "octocat" });
  });

  it.each([
    ["from an unlisted key", () => "", /signed by SHA256:\S+, which roster\/allowed_signers does not list/],
    [
      "from a key that is listed for another namespace",
      () => key.line.replace("rollcall-parcel", "git"),
      /does not permit rollcall-parcel/,
    ],
    ["from an expired key", () => key.line.replace(/namespaces="[^"]*"/, 'valid-before="20200101"'), /has expired/],
  ])("is rejected if it is %s", async (_what, signers, detail) => {
    expect(await verify(signers())).toMatchObject({ kind: "problem", detail: expect.stringMatching(detail) });
  });

  it("is rejected when the signed text changed or the signature is malformed", async () => {
    const verdict = await verify(key.line, { statement: "rollcall parcel" });
    expect(verdict).toMatchObject({ detail: expect.stringContaining("something changed after it was signed") });
    for (const signature of ["junk", "x".repeat(100_000)]) {
      const verdict = await verify(key.line, { signature });
      expect(verdict).toMatchObject({ detail: "the signature is no OpenSSH signature" });
    }
  });
});

describe("signing a parcel", () => {
  it("uses ROLLCALL_SIGNING_KEY_FILE when no key is given", async () => {
    const signer = parcelSigner({ ROLLCALL_SIGNING_KEY_FILE: key.file });
    expect(await signer.sign(STATEMENT, null, bytes(""))).toEqual({ kind: "signed", signature: await signed() });
  });

  it("reports a key file that is missing or has unsafe permissions", async () => {
    chmodSync(other.file, 0o644);
    for (const [file, why] of [
      [`${directory}/none`, "No such file"],
      [other.file, "too open"],
    ] as const) {
      const answer = await parcelSigner({}).sign(STATEMENT, file, bytes(""));
      expect(answer).toMatchObject({ kind: "problem", detail: expect.stringContaining(why) });
    }
  });

  it("suggests --key when no key is available", async () => {
    const answer = await parcelSigner({}).sign(STATEMENT, null, bytes(key.line));
    expect(answer).toMatchObject({ kind: "problem", hint: expect.stringContaining("--key") });
  });

  it("picks the ssh-agent key that allowed_signers lists", async () => {
    const agent = spawn("ssh-agent", ["-D", "-a", socket]);
    try {
      await once(agent.stdout, "data");
      vi.stubEnv("SSH_AUTH_SOCK", socket);
      for (const { file } of [other, key]) execFileSync("ssh-add", ["-q", file]);
      const answer = await parcelSigner({}).sign(STATEMENT, null, bytes(key.line));
      expect(answer).toEqual({ kind: "signed", signature: await signed() });
    } finally {
      await ended(agent);
    }
  });
});

async function ended(agent: ChildProcess): Promise<void> {
  const exit = once(agent, "exit");
  agent.kill();
  await exit;
}
