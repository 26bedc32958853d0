import { expect, it } from "vitest";
import { probeKey } from "../../../src/model/node/probe.ts";
import { resourceType } from "../../../src/resources/index.ts";
import { caseContext, caseFacts, declare } from "../../support/resources/resource-case.ts";

const [OLD, NEW] = ["a", "b"].map((digit) => digit.repeat(64));
const declared = {
  type: "download",
  url: "https://example.org/app.tgz",
  sha256: NEW,
  path: "/opt/app",
  unpack: "true",
};

it.each([
  ["the declared archive", [`${NEW} 0`], null],
  ["another archive", [`${OLD} 0`], { verb: "write", reasons: ["content"] }],
  ["the archive with other strip_components", [`${NEW} 1`], { verb: "write", reasons: ["content"] }],
  ["the declared archive with an edited file", [`${NEW} 0`, "./bin/app"], { verb: "write", severity: "drift" }],
])("a directory that holds %s is compared with the download", (_what, answer, expected) => {
  const resource = declare(declared);
  const type = resourceType("download");
  const facts = {
    ...caseFacts({ paths: { "/opt": { type: "directory" }, "/opt/app": { type: "directory" } } }),
    probes: new Map(type.queries(resource.spec).probes.map((query) => [probeKey(query), answer])),
  };
  const finding = type.compare(resource, facts, caseContext({ name: "", declared }, resource));
  expect(finding).toEqual(expected && expect.objectContaining(expected));
});
