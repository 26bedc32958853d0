import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type * as z from "zod";
import { fleetSchema } from "../../../../src/desired/schema/fleet.ts";
import { nodeSchema } from "../../../../src/desired/schema/node.ts";
import { commandSchema, upgradeSchema } from "../../../../src/desired/schema/parcel.ts";
import { profileSchema } from "../../../../src/desired/schema/profile.ts";
import { fileFields, resourceFields } from "../../../../src/desired/schema/resource-fields.ts";
import { completeRoleSchema } from "../../../../src/desired/schema/role.ts";
import { runDocs } from "../../../../src/features/manual/reference/docs.ts";
import { parcelPages } from "../../../../src/features/manual/reference/parcel-pages.ts";
import { resourcePages } from "../../../../src/features/manual/reference/resource-pages.ts";
import { rosterPages } from "../../../../src/features/manual/reference/roster-pages.ts";
import { EXAMPLE_FILES, type ExampleFile } from "../../../../src/features/roster/init/example-files.ts";
import { RESOURCE_CATALOGUE, resourceType } from "../../../../src/resources/index.ts";
import type { ResourceType } from "../../../../src/resources/resource-type.ts";
import { declare, readCases } from "../../../support/resources/resource-case.ts";

const pages = resourcePages();
const parcels = new Map([...parcelPages(), ...rosterPages()]);

describe("the generated reference pages", () => {
  it.each([...pages, ...parcels])("docs/reference/%s is up to date; `npm run docs` regenerates it", (file, text) => {
    expect(readFileSync(`docs/reference/${file}`, "utf8")).toBe(text);
  });

  it("include none for a resource type that no longer exists", () => {
    expect(
      readdirSync("docs/reference/resources")
        .map((name) => `resources/${name}`)
        .sort(),
    ).toEqual([...pages.keys()].sort());
  });

  it("are all written by the docs command", async () => {
    const written = new Map<string, string>();
    const { exitCode } = await runDocs(async (file, text) => void written.set(file, text));
    expect([exitCode, [...written]]).toEqual([0, [...pages, ...parcels]]);
  });

  it("have tables with equal cell counts and no unescaped <", () => {
    for (const [file, text] of [...pages, ...parcels]) {
      const lines = text.split("\n");
      lines.forEach((line, index) => {
        if (!line.startsWith("|") || !lines[index - 1]?.startsWith("|")) return;
        expect(cells(line), `${file}: ${line}`).toBe(cells(lines[index - 1] ?? ""));
        expect(line.replace(/`[^`]*`/g, "").replaceAll("<br>", ""), file).not.toContain("<");
      });
    }
  });
});

describe("the documented example file", () => {
  const SCHEMAS: Readonly<Record<ExampleFile, z.ZodType>> = {
    "roster/fleet.yaml": fleetSchema,
    "roster/nodes/web-01.yaml": nodeSchema,
    "host-roles/shop.yaml": completeRoleSchema,
    "parcels/2026-11-utc/parcel.yaml": commandSchema,
    "roster/profiles/api.yaml": profileSchema,
    "parcels/api-v1.5.0/parcel.yaml": upgradeSchema,
  };
  it.each(Object.entries(SCHEMAS))("%s is valid and uses every key, and every key is described", (path, schema) => {
    const written = parse(EXAMPLE_FILES[path as ExampleFile], { schema: "failsafe" });
    expect(schema.safeParse(written).error?.issues).toBeUndefined();
    const fields = fileFields(schema);
    const keys = new Set(fields.map(({ key }) => key.replace(/[.[].*/, "")));
    expect(Object.keys(written).sort()).toEqual([...keys].sort());
    expect(fields.filter(({ meaning }) => meaning === "").map(({ key }) => key)).toEqual([]);
  });
});

describe.each(RESOURCE_CATALOGUE.map(({ type }) => type))("the reference page of the resource type %s", (name) => {
  const type = resourceType(name);

  it("has a valid example", () => {
    const [written] = parse(type.docs.example, { schema: "failsafe" });
    const resource = declare(written);
    const owner = declare({ type: "file", id: "file:/etc/caddy/Caddyfile", path: "/etc/caddy/Caddyfile", content: "" });
    expect(type.problems(resource, [owner, resource])).toEqual([]);
  });

  it("describes every field, with its real default", () => {
    const fields = resourceFields(type);
    expect(fields.length).toBeGreaterThan(3);
    for (const field of fields)
      expect(field, field.key).toMatchObject({ meaning: expect.stringMatching(/^\S.{10,}$/) });
    const [written] = parse(type.docs.example, { schema: "failsafe" });
    const record = declare(written).spec as unknown as Record<string, unknown>;
    for (const { key, fallback } of fields) {
      const plain = typeof record[key] === "string" ? record[key] : JSON.stringify(record[key]);
      if (fallback !== null && !(key in written)) expect(plain, key).toBe(fallback);
      // Both depend on other keys.
      const isDerived = key === "id" || key === "template";
      if (fallback === null && !isDerived && !(key in written)) expect(record[key], key).toBeUndefined();
    }
  });

  it("documents every reason, action and parameter that the type's test cases produce", () => {
    for (const { severity, verb, reasons, params } of findingsOf(name)) {
      const row = type.docs.verbs.find((one) => one.verb === verb);
      if (verb !== "noop" || Object.keys(params).length > 0) expect(row, verb).toBeDefined();
      expect(Object.keys(row?.params ?? {})).toEqual(expect.arrayContaining(Object.keys(params)));
      expect(reasonsOf(type, severity), `${severity} ${reasons[0]}`).toContain(reasons[0]);
      // A reason that starts with a slash is a path, not a code.
      const codes = reasons.filter((reason) => !reason.startsWith("/"));
      expect(reasonsOf(type)).toEqual(expect.arrayContaining(codes));
    }
  });

  it("documents no reason that the code cannot produce", () => {
    const directory = "src/resources";
    const sources = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((file) =>
      /(?<!-docs)\.ts$/.test(file),
    );
    const paths = [...sources.map((file) => `${directory}/${file}`), "src/model/data/data-status.ts"];
    const code = paths.map((path) => readFileSync(path, "utf8")).join("\n");
    const seen = new Set(findingsOf(name).flatMap(({ reasons }) => reasons));
    const known = (reason: string) => code.includes(`"${reason}"`) || seen.has(reason) || WORDS_OF_TOOLS.has(reason);
    expect(reasonsOf(type).filter((reason) => !known(reason))).toEqual([]);
  });
});

it("every drift reason in src/resources is documented on a reference page", () => {
  const further = (["facts", "health", "patch", "procedure", "session", "upgrade", "upgrade_config"] as const).map(
    resourceType,
  );
  const types = [...(RESOURCE_CATALOGUE as unknown as readonly ResourceType[]), ...further];
  const documented = new Set(types.flatMap((type) => reasonsOf(type)));
  const sources = readdirSync("src/resources", { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .map((file) => readFileSync(`src/resources/${file}`, "utf8"));
  const written = sources.flatMap((text) => [
    ...[...text.matchAll(/unsatisfiable\(([^)]*)\)/g)].flatMap(([, words = ""]) => literals(words)),
    ...[...text.matchAll(/\breasons: \[([^\]]*)\]/g)].flatMap(([, words = ""]) => literals(words)),
  ]);
  expect(written.length).toBeGreaterThan(20);
  expect(written.filter((code) => !documented.has(code))).toEqual([]);
});

/** States that come unchanged from dpkg and systemd (see dpkg-query(1), systemctl(1) and systemd.service(5)). */
const WORDS_OF_TOOLS = new Set(
  `half-installed unpacked half-configured triggers-awaited triggers-pending deactivating maintenance exit-code signal
  core-dump timeout watchdog start-limit-hit oom-kill resources protocol disabled indirect linked linked-runtime
  owner group mode`.split(/\s+/),
);

function reasonsOf(type: ResourceType, severity?: string): readonly string[] {
  return type.docs.reasons
    .filter((row) => severity === undefined || row.severity === severity)
    .flatMap(({ codes }) => codes);
}

interface CaseFinding {
  readonly severity: string;
  readonly verb: string;
  readonly reasons: readonly string[];
  readonly params: Record<string, unknown>;
}

/**
 * Parses findings in the notation of test/unit/resources/cases.test.ts: `error noop: a b` or `{ "write: a": params }`.
 */
function findingsOf(name: string): readonly CaseFinding[] {
  return readCases(name).flatMap(({ finding }) => {
    if (finding === undefined || finding === null) return [];
    const [head, params] = typeof finding === "string" ? [finding, {}] : (Object.entries(finding)[0] ?? []);
    const [, severity = "drift", verb = "", reasons = ""] = /^(?:(error|warn) )?(\S+): (.*)$/.exec(String(head)) ?? [];
    return { severity, verb, reasons: reasons.split(" "), params: params as Record<string, unknown> };
  });
}

function literals(words: string): readonly string[] {
  return [...words.matchAll(/(?<!=== )"([a-z-]+)"/g)].map(([, word = ""]) => word);
}

function cells(line: string): number {
  return line.replaceAll("\\|", "").split("|").length;
}

it.each(RESOURCE_CATALOGUE.map((type) => [type.type, type]))(
  "the page of %s marks the keys that validation requires",
  (_name, type) => {
    const [example] = parse(type.docs.example, { schema: "failsafe" });
    const required = Object.keys(example).filter((key) => {
      const { [key]: _removed, ...rest } = example;
      // A package may have `names` instead.
      if (!type.schema.safeParse(rest).success || (type.type === "package" && key === "name")) return false;
      const resource = declare(rest);
      return type
        .problems(resource, [resource])
        .some(({ code, message }) => code === "missing-key" && message === `${key} is missing`);
    });
    expect(required).toEqual(type.docs.requiredUnlessAbsent ?? []);
  },
);
