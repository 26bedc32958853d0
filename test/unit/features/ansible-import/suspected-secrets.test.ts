import { expect, it } from "vitest";
import { findSuspectedSecretLine } from "../../../../src/features/ansible-import/suspected-secrets.ts";

it.each([
  "passwd:     files systemd",
  "token_url = https://login.example.org/oauth2/token",
  '$wgPasswordSender = "wiki@example.org";',
  "# Example: mysql://user:secret@host:port/database",
  "const secret = process.env.APP_SECRET;",
  'print(f"password={password}")',
  "password=ask",
  "ciphers = HIGH:!PSK:!SRP",
])("the line %s is no secret", (line) => {
  expect(findSuspectedSecretLine(line)).toBeNull();
});

it.each([
  "passwd: hunter2",
  "token_url = https://login.example.org/9f8e7d6c5b4a39281706f5e4",
  "secret_url = https://chat.example.org/hooks/abc",
  "url = mysql://user:hunter2@db/app",
  "url = mysql://app:secret@db/app",
  "password = {hunter2}x",
  "password = asked",
  "psk: hunter2",
])("the line %s may be a secret", (line) => {
  expect(findSuspectedSecretLine(line)).toBe(1);
});
