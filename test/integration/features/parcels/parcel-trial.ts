import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { parcelSigner } from "../../../../src/adapters/signatures/sign-parcel.ts";
import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { runRegister } from "../../../../src/features/parcels/register.ts";
import { type RegisterFlags, registrationOptions } from "../../../../src/features/parcels/register-flags.ts";
import type { Diagnostic } from "../../../../src/kit/diagnostic.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { runValidate } from "../../../../src/workspace/validate.ts";
import { type GitFleet, gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { node } from "../../../support/desired/text-files.ts";

export const PARCEL = `id: change
title: Listen on port 8080
targets: [all]
verify: cmp "$PAYLOAD/api.conf" /etc/api.conf
apply: install -m 0644 "$PAYLOAD/api.conf" /etc/api.conf
rollback: rm /etc/api.conf
`;

const AT = { by: "octocat", at: "2026-12-01T10:00:00Z" };

/** Creates a key pair. `line` is its entry for allowed_signers. */
export function newKey(name: string, limits = 'namespaces="rollcall-parcel"') {
  const file = join(temporaryDirectory(), name);
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", name, "-f", file]);
  const [type, key] = readFileSync(`${file}.pub`, "utf8").split(" ");
  return { file, line: `${name} ${limits} ${type} ${key}\n` };
}

export interface ParcelTrial {
  readonly fleet: GitFleet;
  read(path: string): string;
  register(flags: RegisterFlags, environment?: NodeJS.ProcessEnv): Promise<Answer>;
  /** Validates the working tree against main. */
  validate(): Promise<Answer>;
}

export interface Answer {
  readonly exitCode: number;
  readonly codes: readonly string[];
  readonly diagnostics: readonly Diagnostic[];
  readonly document: unknown;
  readonly text: string;
}

/** Creates main at generation 42 with two nodes and these signers, and a branch with an unregistered parcel. */
export function parcelTrial(signers: string, more = "signatures: required\n"): ParcelTrial {
  const fleet = gitFleet();
  fleet.commit({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 42\n${more}`,
    "roster/nodes/web-01.yaml": node("web-01"),
    "roster/nodes/web-02.yaml": node("web-02"),
    "roster/allowed_signers": signers,
  });
  fleet.git("switch", "--quiet", "--create", "work");
  fleet.write({ "parcels/change/parcel.yaml": PARCEL, "parcels/change/payload/api.conf": "port = 8080\n" });
  const ports = {
    repository: gitRepository(fleet.root),
    editor: desiredEditor(fleet.root),
    signatures: parcelVerifier,
  };
  return {
    fleet,
    read: (path) => readFileSync(join(fleet.root, path), "utf8"),
    async register(flags, environment = {}) {
      const signer = parcelSigner(environment);
      return answered(await runRegister({ ...ports, signer }, registrationOptions("change", flags, AT)));
    },
    validate: async () => answered(await runValidate(ports, { base: "main" })),
  };
}

function answered({ exitCode, document, text }: Awaited<ReturnType<typeof runRegister>>): Answer {
  const { diagnostics = [] } = document as { diagnostics?: readonly Diagnostic[] };
  return { exitCode, diagnostics, codes: diagnostics.map(({ code }) => code), document, text: text(PLAIN) };
}
