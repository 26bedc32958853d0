import { execFileSync, spawnSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { existing, needs, ROOT } from "../../support/needs.ts";
import { GENERATED_VALUES, generatedTemplate } from "../../support/templates/generated-templates.ts";
import { render } from "../../support/templates/jinja-cases.ts";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";

const PYTHON = "/usr/bin/python3";
const hasJinja = (): boolean => spawnSync(PYTHON, ["-c", "import jinja2"]).status === 0;
const canInstall = (): boolean => ROOT.isMet() && existing("/etc/debian_version").isMet();

needs({ what: "python3-jinja2, or root on Debian to install it", isMet: () => hasJinja() || canInstall() });

const INSTALL = "apt-get update -qq && apt-get install -y -qq -o DPkg::Lock::Timeout=300 python3-jinja2";

/** Renders with Ansible's settings. */
const REFERENCE = `import json, sys, jinja2
templates, values = json.load(sys.stdin)
def render(text):
    strips = text.startswith("#jinja2:")
    options = dict(trim_blocks=True, lstrip_blocks=strips, keep_trailing_newline=True, undefined=jinja2.StrictUndefined)
    return jinja2.Environment(**options).from_string(text.split("\\n", 1)[1] if strips else text).render(values)
print(json.dumps([render(text) for text in templates]))`;

it("generated templates render byte for byte as in Jinja2", { timeout: 600_000 }, async () => {
  if (!hasJinja()) execFileSync("sh", ["-c", INSTALL], { env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" } });

  const generated = await fc.sample(generatedTemplate, { seed: SEARCH_SEED, numRuns: isDeep ? 20_000 : 1500 });
  const templates = generated.map((text, index) => (index % 3 === 0 ? `#jinja2: lstrip_blocks: True\n${text}` : text));
  const input = JSON.stringify([templates, GENERATED_VALUES]);
  const expected = JSON.parse(execFileSync(PYTHON, ["-c", REFERENCE], { input, encoding: "utf8", maxBuffer: 2 ** 28 }));

  const differences = templates
    .map((text, index) => ({ text, jinja2: expected[index], rollcall: render(text, GENERATED_VALUES) }))
    .filter(({ jinja2, rollcall }) => jinja2 !== rollcall);
  const shortest = differences.toSorted((a, b) => a.text.length - b.text.length).slice(0, 3);
  expect(shortest).toEqual([]);
});
