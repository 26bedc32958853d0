import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { redactor } from "../../../../src/kit/masking/redact.ts";
import { expectLinearGrowth } from "../../../support/linear-growth.ts";

const randomText = (seed: unknown, length: number, encoding: "base64" | "base64url" | "hex" = "base64"): string =>
  createHash("shake256", { outputLength: length }).update(String(seed)).digest(encoding).slice(0, length);

/** Secrets that say which of their fields is the password. */
const NAMED_PLACES: Readonly<Record<string, (password: string) => string>> = {
  "a .env file": (password) => `# The shop's database\nDB_HOST=localhost\nDB_PASSWORD=${password}\nDRIVER=postgres\n`,
  "a quoted assignment": (password) => `export DB_HOST=localhost\nexport DB_PASSWORD='${password}' # postgres`,
  "a URL": (password) => `postgres://shop:${password}@localhost:5432/shop?sslmode=require`,
  "a URL without a user": (password) => `redis://:${password}@localhost`,
  "a URL's query": (password) => `jdbc:postgresql://localhost/shop?password=${password}&ssl=true`,
  "a DSN": (password) => `shop:${password}@tcp(localhost:3306)/shop`,
  "a connection string": (password) => `Server=localhost;Pwd=${password};Database=postgres`,
  "libpq's keywords": (password) => `host=localhost password=${password} dbname=postgres`,
  JSON: (password) => JSON.stringify({ host: "localhost", apiKey: password, driver: "postgres" }),
  YAML: (password) => `postgres:\n  host: localhost\n  password: ${password}\n`,
  XML: (password) => `<db><host>localhost</host><password>${password}</password></db>`,
  PHP: (password) => `<?php\ndefine('DB_HOST', 'localhost');\ndefine('DB_PASSWORD', '${password}');`,
  ".pgpass": (password) => `localhost:5432:shop:postgres:${password}`,
  ".netrc": (password) => `machine localhost login postgres password ${password}`,
};

const PLACES: Readonly<Record<string, (token: string) => string>> = {
  ...NAMED_PLACES,
  "a variable of any name": (token) => `DB_HOST=localhost\nMAILER=${token}`,
  "a URL's path": (token) => `https://localhost/services/${token}/postgres`,
  "a comment": (token) => `DB_HOST=localhost\n# it was ${token} until May`,
  "a key": (token) => `-----BEGIN PRIVATE KEY-----\n${token}\n-----END PRIVATE KEY-----\n`,
  "a key in JSON": (token) => JSON.stringify({ pem: `-----BEGIN PRIVATE KEY-----\n${token}\n`, host: "localhost" }),
  nothing: (token) => token,
};

const ORDINARY = "postgres on localhost:5432 has no DB_PASSWORD= or password: the database expects a PRIVATE KEY, true";

describe("a piece of a secret", () => {
  it.each(Object.entries(PLACES))("is masked if it is cut from a token in %s, and words are not", (_place, place) => {
    const mask = redactor([place("Kx81mQv2LpZ7w4Tn")]);
    expect(mask("<Kx81mQv2LpZ7w4Tn> <Kx81mQv2…> <1mQv2LpZ> <LpZ7w4Tn>")).toBe("<***> <***…> <***> <***>");
    expect(mask(ORDINARY)).toBe(ORDINARY);
  });

  it.each(Object.entries(NAMED_PLACES))("is masked if it is a short or word-like password in %s", (_place, place) => {
    for (const password of ["sunshine", "hunter2", "x7Qp", "correct-horse"])
      expect(redactor([place(password)])(`${ORDINARY} <${password}>`)).toBe(`${ORDINARY} <***>`);
  });

  it.each([
    ["postgres://shop:p%40ss%2Fw0rd@db/shop", "p@ss/w0rd"],
    ["postgres://shop:p@ss/w0rd@db/shop", "p@ss/w0rd"],
    ['{"password":"a\\"b\\u00e4c"}', 'a"bäc'],
    ["A=1\nPASSWORD=open$$sesame", "open$sesame"],
    ["A=1\nPASSWORD=open the door; now", "open the door; now"],
    ["A=1\nPIN=4711", "4711"],
    ["A=1\nCODE=x7Qp2z", "x7Qp2z"],
    ["A=1\nMAILER=qhzvtkwmrplxbnsd", "vtkwmrpl"],
    ["A=1\nMAILER=k#9$x/Q:7z@L!2", "9$x/Q:7z"],
    ["A=1\nWALLET='abandon ability able about above'", "ability able about"],
    ["correct-horse-battery-staple", "horse-battery"],
    ["A=1\nID=550e8400-e29b-41d4-a716-446655440000", "e29b-41d4"],
    ["A=1\nBASIC_AUTH=admin:sunshine", "sunshine"],
    ["A=1\nNEO4J_AUTH=neo4j/sunshine", "sunshine"],
    ["A=1\nDB_PASSWORD=my.dog.is.called.rex", "my.dog.is.called"],
    ["A=1\nDB_PASSWORD=Kx81mQv2LpZ7", "kx81mqv2lpz7"],
    ["A=1\nDB_PASSWORD=Kx81m$Qv2LpZ7", "Qv2LpZ7"],
    ["A=1\nMAILER=Rb;wert(k7!ab", "Rb;wert(k7!ab"],
    ["A=1\nDB_PASSWORT=Sonnenschein1", "Sonnenschein1"],
    ["A=1\nARGS=--user bob --password Winter22 --verbose", "Winter22"],
    ['"shop" "sunshine1"\n"reports" "moonlight2"', "moonlight2"],
    ["[smtp.example.com]:587 bob@example.com:sunshine1", "sunshine1"],
    [JSON.stringify({ auths: { "ghcr.io": { auth: btoa("bot:ghp_Kx81mQv2LpZ7") } } }), "ghp_Kx81mQv2LpZ7"],
    [btoa("DB_USER=shop\nDB_PASSWORD=Kx81mQv2LpZ7\n").replace(/.{30}/g, "$&\n"), "Kx81mQv2LpZ7"],
  ])("of %j is masked when a program prints %j", (secret, piece) => {
    expect(redactor([secret])(`<${piece}>`)).toBe("<***>");
  });

  it.each([
    ["postgres-password-2031", "password authentication failed for postgres"],
    ["password2031x", "wrong password"],
    ["https://shop.example.com/health", "https://blog.example.com/health"],
    ["A=1\nDATA=/var/lib/postgresql/data", "/var/lib/postgresql/data is full"],
    ["A=1\nHOST=192.168.10.20\nSINCE=2027-01-08T10:00:00Z", "2027-01-08T10:00:00Z 192.168.10.20 is down"],
    ["AWS_SECRET_ACCESS_KEY=Kx81mQv2LpZ7\nMODE=production", "AWS_SECRET_ACCESS_KEY is not set in production"],
    ["[Interface]\nPrivateKey = Kx81mQv2LpZ7\nPersistentKeepalive = 25", "bad PrivateKey or PersistentKeepalive"],
    ["A=1\nDB_PASSWORD=\nPASSWORD_FILE=/run/secrets/db\nBYPASS=true", "DB_PASSWORD= /run/secrets/db true"],
    ["# The password must be long\nA=1", "the password must be changed"],
    ["CACHE_KEY=shop\nSORT_KEY=name\nBYPASS=always", "role:shop always lacks a name"],
    ["PASSWORD_HASHER=argon\nUSE_TOKEN=enabled", "argon is not enabled"],
    ["A=1\nSSL_KEY=/etc/ssl/private/shop.key", "cannot open /etc/ssl/private/shop.key"],
    ["A=1\nCONTACT=mailto:admin@example.com", "admin cannot log in"],
    ["A=1\nHOST=frontend01.example.com\nADDRESS1=x", "ADDRESS1 of frontend01.example.com"],
    ["A=1\nENGINE=PostgreSQL", "postgres is down"],
    ["PgSqlPassword1x", "wrong password"],
    ["# ------------\nA=1\n############", "------------ ############"],
    ['{\n"a": [\ntrue,\nnull\n]\n}', "expected true, got null"],
  ])("of %j is not found in %j", (secret, text) => {
    expect(redactor([secret])(text)).toBe(text);
  });

  const hex = (piece: string): string => Buffer.from(piece).toString("hex");
  const ENCODINGS: readonly ((piece: string) => string)[] = [
    (piece) => piece,
    (piece) => piece.replace(/.{3}(?=.)/g, "$&\n  "),
    (piece) => piece.replace(/^.{4}/, "$&\u001b[0m"),
    (piece) => piece.replace(/./g, (character) => `\\u00${hex(character)}`),
    (piece) => piece.replace(/./g, (character) => `&#x${hex(character)};`),
    (piece) => hex(piece).replace(/../g, "%$&"),
    hex,
    btoa,
    (piece) => btoa(`user:${piece}`).slice(1),
    (piece) => encodeURIComponent(btoa(piece)).replaceAll("%3D", ""),
    (piece) => Buffer.from(piece).toString("base64url"),
  ];

  it("is masked in any secret, at any cut and in any encoding", async () => {
    const token = fc
      .tuple(fc.nat(), fc.constantFrom("base64", "base64url", "hex"))
      .map(([seed, encoding]) => randomText(seed, 40, encoding));
    const cut = fc.record({ start: fc.nat(28), length: fc.integer({ min: 12, max: 40 }) });
    const place = fc.constantFrom(...Object.values(PLACES));
    await fc.assert(
      fc.property(token, place, cut, (token, place, { start, length }) => {
        const mask = redactor([place(token)]);
        for (const encode of ENCODINGS) expect(mask(`<${encode(token.slice(start, start + length))}>`)).toBe("<***>");
      }),
    );
  });

  it.each([
    ["random text", (length: number) => randomText(1, length)],
    ["words", (length: number) => "the password: a@b key ".repeat(length / 22)],
    ["separators", (length: number) => ":a".repeat(length / 2)],
    ["spaces", (length: number) => `password${" ".repeat(length)}x`],
    ["base64", (length: number) => btoa(randomText(1, length))],
    ["symbols", (length: number) => "a!".repeat(length / 2)],
    ["one letter", (length: number) => "a".repeat(length)],
  ])("is found in linear time in a large secret of %s", (_shape, build) => {
    expectLinearGrowth(60_000, (length) => {
      const secret = build(length);
      return () => expect(redactor([secret])(`${secret.slice(1)}\n${secret}`)).toContain("***");
    });
  });
});
