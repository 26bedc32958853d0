import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { signedCertificates } from "../../../../src/adapters/ssh/keys/certificates.ts";
import { newKeyPair } from "../../../../src/adapters/ssh/keys/private-keys.ts";
import { Authority } from "../../../support/signer/authority.ts";

let authority: Authority;
beforeAll(async () => {
  authority = await new Authority().listen();
});
afterAll(() => authority?.close());

const INTERFACES = ["/1.0/ssh/sign", "/v1/ssh/sign/fleet"] as const;

function certificates(path: (typeof INTERFACES)[number], more: NodeJS.ProcessEnv = {}) {
  const environment = { ...authority.environment(path), ...more };
  authority.asked.length = 0;
  return signedCertificates({ url: environment.ROLLCALL_SSH_SIGNER ?? "", environment }, newKeyPair().public);
}

describe.each(INTERFACES)("requesting SSH certificates from a signer at %s", (path) => {
  it("gets one certificate per account and reuses it for all connections", async () => {
    authority.validity = "+1h";
    const signed = certificates(path);
    const [one, same] = await Promise.all([signed.for("deploy"), signed.for("deploy")]);
    expect(one).toMatchObject({ value: { principals: ["deploy"], keyId: "repo:acme/fleet:environment:rollcall" } });
    expect(await signed.for("deploy")).toEqual(same);
    expect(authority.asked.filter((asked) => asked === path)).toHaveLength(1);
    expect(await signed.for("ops")).toMatchObject({ value: { principals: ["ops"] } });
  });

  it("requests a new certificate when the cached one has expired", async () => {
    authority.validity = "-1h:-1s";
    const signed = certificates(path);
    await signed.for("deploy");
    authority.validity = "+1h";
    expect(await signed.for("deploy")).toMatchObject({
      value: { validBefore: expect.closeTo(Date.now() / 1000 + 3600, -2) },
    });
    expect(authority.asked.filter((asked) => asked === path)).toHaveLength(2);
  });

  it("does not repeat a refused request for each node, and keeps the token out of the message", async () => {
    const signed = certificates(path, { ROLLCALL_ID_TOKEN: "somebody else's" });
    const refused = await signed.for("deploy");
    expect(refused).toEqual({
      message: expect.stringMatching(/^no certificate for deploy: http:\S+ refused: status 403, permission denied$/),
    });
    expect(await signed.for("deploy")).toEqual(refused);
    expect(authority.asked).toHaveLength(1);
  });
});

it("an SSH signer URL without https is refused, so the job's token is never sent in clear text", async () => {
  const signer = { url: "http://ca.example.org/1.0/ssh/sign", environment: { ROLLCALL_ID_TOKEN: "secret" } };
  expect(await signedCertificates(signer, "").for("deploy")).toEqual({ message: expect.stringContaining("https://") });
});

it("a job that cannot get an OIDC token for the SSH signer is told to grant id-token: write", async () => {
  const signed = certificates("/1.0/ssh/sign", { ACTIONS_ID_TOKEN_REQUEST_URL: "" });
  expect(await signed.for("deploy")).toEqual({ message: expect.stringContaining("id-token: write") });
});

it("a retried certificate request to step-ca uses a new OIDC token", async () => {
  authority.outages = 1;
  expect(await certificates("/1.0/ssh/sign").for("deploy")).toMatchObject({ value: { principals: ["deploy"] } });
  expect(authority.asked).toEqual(["/token", "/1.0/ssh/sign", "/token", "/1.0/ssh/sign"]);
});
