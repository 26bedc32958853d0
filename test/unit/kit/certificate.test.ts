import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readCertificate } from "../../../src/kit/ssh/certificate.ts";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "rollcall-certificate-"));
  generate("ca", "ed25519");
});
afterAll(() => rmSync(directory, { recursive: true }));

function generate(name: string, type: string): void {
  const size = type === "rsa" ? ["-b", "1024"] : [];
  execFileSync("ssh-keygen", ["-q", "-t", type, ...size, "-N", "", "-f", join(directory, name)]);
}

function certificate(name: string, ...words: string[]): string {
  execFileSync("ssh-keygen", [
    "-q",
    "-s",
    join(directory, "ca"),
    "-I",
    "run 7",
    ...words,
    join(directory, `${name}.pub`),
  ]);
  return readFileSync(join(directory, `${name}-cert.pub`), "utf8");
}

describe("readCertificate", () => {
  it.each(["ed25519", "ecdsa", "rsa"])("parses a certificate from ssh-keygen for a key of type %s", (type) => {
    generate(type, type);
    const line = certificate(type, "-n", "deploy,ops", "-V", "20260101000000Z:20260101010000Z");
    expect(readCertificate(line)).toMatchObject({
      keyId: "run 7",
      principals: ["deploy", "ops"],
      validBefore: Date.UTC(2026, 0, 1, 1) / 1000,
      key: { base64: readFileSync(join(directory, `${type}.pub`), "utf8").split(" ")[1] },
      authority: { type: "ssh-ed25519", base64: readFileSync(join(directory, "ca.pub"), "utf8").split(" ")[1] },
    });
    expect(readCertificate(certificate(type))).toMatchObject({ principals: [], validBefore: Number.POSITIVE_INFINITY });
  });

  it("rejects a plain public key, a truncated certificate and invalid base64", () => {
    generate("cut", "ed25519");
    const [type = "", base64 = ""] = certificate("cut", "-n", "deploy").split(" ");
    expect(readCertificate(readFileSync(join(directory, "cut.pub"), "utf8"))).toBeUndefined();
    const wire = Buffer.from(base64, "base64");
    // The last field is the signature, which only the node verifies.
    const signature = 4 + 4 + "ssh-ed25519".length + 4 + 64;
    for (let end = 0; end < wire.length - signature; end++) {
      expect(readCertificate(`${type} ${wire.subarray(0, end).toString("base64")}`)).toBeUndefined();
    }
    expect(readCertificate(`${type} %%%`)).toBeUndefined();
  });
});
