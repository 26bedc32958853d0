import { describe, expect, it } from "vitest";
import { secretInText } from "../../../../src/model/secret/secret-in-text.ts";
import { expectLinearGrowth } from "../../../support/linear-growth.ts";

describe("secretInText", () => {
  it.each([
    "-----BEGIN OPENSSH PRIVATE KEY-----",
    "API_TOKEN=s3cr3tvalue",
    'export DB_PASSWORD="hunter2!"',
    "db.password: hunter2!",
    '  "apiKey": "abcdef",',
    "requirepass hunter2x",
    "auth-token = abc.def",
    "PrivateKey = yAnz5TF+lXXJte14tjiBlFzkjHOR8Wfbd2HnP9fHrEk=",
    "Environment=DB_PASSWORD=hunter2!",
    "url: postgres://app:hunter2@db.example.org/app",
    "  - token ghp_abcdefghijklmnopqrstuvwxyz0123456789",
    "root:$6$saltsalt$abcdefghijklmnopqrstuvwxyz0123456789:19000:0:99999:7:::",
    "Authorization: Bearer eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxMjM0NTY3ODkwIn0.abc",
  ])("flags the line %s", (line) => {
    const found = secretInText(`first\n${line}\nlast`);
    expect(found).toMatchObject({ line: 2, reason: expect.any(String) });
    expect(found?.reason).not.toContain("hunter2");
  });

  it.each([
    "heartbeat_interval_seconds: 60",
    "PasswordAuthentication no",
    "password required pam_unix.so",
    "TOKEN_FILE=/run/token",
    "PASSWORD=",
    "ExecStart=/usr/bin/app --token-file /run/token",
    "see https://example.org/docs?a=b",
    "-----BEGIN CERTIFICATE-----",
    "server { listen 80; }",
    "",
  ])("does not flag the line '%s'", (line) => expect(secretInText(line)).toBeNull());

  it("takes linear time on long repetitive input", () => {
    for (const piece of [" ", "a=", ":", "$6$", "eyJ"])
      expectLinearGrowth(262_144, (length) => () => secretInText(piece.repeat(length / piece.length)));
  });
});
