import { expect, it } from "vitest";
import {
  findSuspectedSecretLine,
  findSuspectedSecretLines,
} from "../../../../src/features/ansible-import/suspected-secrets.ts";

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

const RANDOM = "h3Vt9QmX2bLw7RcK";

it.each([
  [`$api_keys = array(\n  "shop" => "${RANDOM}",\n);\n$build = "${RANDOM}";`, [2]],
  [`TOKENS = [\n'${RANDOM}',\n'${RANDOM}',\n]`, [2, 3]],
  [`"passwords": {\n  "a": ["x)"],\n  "b": { "c": "${RANDOM}" }\n},\n"id": "${RANDOM}"`, [3]],
  [`my %api_keys = (shop => '${RANDOM}');`, [1]],
  [`builds = [\n  "${RANDOM}",\n]`, []],
  [`api_keys = {\n  "shop": "from the environment",\n}`, []],
  [`tokens = {};\nbuild = "${RANDOM}"`, []],
  [`keys = [\n  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGq0dX5c0Zl1n7T3m8p2Vw9yK4bR6sJ1hF0aE5uD7oQx bo",\n]`, []],
])("in the collection %j, the suspected lines are %j", (text, lines) => {
  expect(findSuspectedSecretLines(text)).toEqual(lines);
});
