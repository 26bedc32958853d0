import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { type StackText, service, stackFiles } from "../stack-fleet.ts";

const chain = (last: object = {}) => ({
  services: {
    base: service("app:1", { environment: { LOG: "info" } }),
    worker: { extends: "base", environment: { LOG: "debug" } },
    beat: { extends: "worker", environment: { LOG: "info" }, ...last },
  },
});
const INACTIVE = chain({ profiles: ["test"] });
const overriding = (name: string, environment: object): StackText => ({
  files: { "compose.yaml": chain(), "compose.override.yaml": { services: { [name]: { environment } } } },
});

function ambiguitiesOf(text: StackText) {
  return loadDesired(stackFiles(text)).diagnostics.filter(({ code }) => code === "compose-ambiguous");
}

it.each<[string, StackText]>([
  ["its service is under an inactive profile", { files: { "compose.yaml": INACTIVE } }],
  ["an override file sets it again", overriding("beat", { LOG: "info" })],
])("a variable that is set back is accepted if %s", (_when, text) => {
  expect(ambiguitiesOf(text)).toEqual([]);
});

it.each<[string, StackText]>([
  ["its service's profile is active", { files: { "compose.yaml": INACTIVE }, stack: { profiles: ["test"] } }],
  ["an override file sets another variable", overriding("beat", { TZ: "UTC" })],
  ["an override file sets it in another service", overriding("worker", { LOG: "info" })],
  [
    "an active service inherits it from an included one",
    {
      files: {
        "more.yaml": INACTIVE,
        "compose.yaml": "include: [more.yaml]\nservices: { app: { extends: beat, profiles: !reset [] } }",
      },
    },
  ],
])("a variable that is set back is refused if %s", (_when, text) => {
  expect(ambiguitiesOf(text)).toMatchObject([
    { isErrorIfNew: true, hint: expect.stringContaining('"environment: !override" in beat') },
  ]);
});
