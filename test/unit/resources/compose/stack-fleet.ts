import { stringify } from "yaml";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import type { ComposeSpec } from "../../../../src/resources/compose/compose-spec.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

export interface StackText {
  /** The files of the stack's source. A map is written as YAML. */
  readonly files: Readonly<Record<string, string | object>>;
  /** More keys of the resource, and of its role. */
  readonly stack?: object;
  readonly role?: object;
  /** The resources above the stack. */
  readonly above?: readonly object[];
  readonly nodes?: readonly string[];
  /** The files that git stores as executable. */
  readonly executable?: readonly string[];
  /** More keys of the fleet. */
  readonly fleet?: object;
}

export function stackFiles({ files, stack, role, above = [], nodes = ["n1"], executable = [], fleet }: StackText) {
  const resources = [...above, { type: "compose", name: "shop", source: "shop", ...stack }];
  const node = (name: string, index: number) => ({
    name,
    class: "web",
    address: `192.0.2.${index + 1}`,
    roles: ["shop"],
  });
  const all = {
    "roster/fleet.yaml": { version: 3, generation: 1, secrets: { env: ["PASSWORD", "LOGIN"] }, ...fleet },
    ...Object.fromEntries(nodes.map((name, index) => [`roster/nodes/${name}.yaml`, node(name, index)])),
    "host-roles/shop.yaml": { role: "shop", version: 1, description: "The shop.", resources, ...role },
    ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`host-roles/shop/files/shop/${name}`, text])),
  };
  const texts = Object.entries(all).map(([path, one]) => [
    path,
    typeof one === "string" || one instanceof Uint8Array ? one : stringify(one, { aliasDuplicateObjects: false }),
  ]);
  const result = textFiles(Object.fromEntries(texts));
  for (const name of executable)
    Object.assign(result.read(`host-roles/shop/files/shop/${name}`), { isExecutable: true });
  return result;
}

export function stackFleet(text: StackText): DesiredState {
  const { state, diagnostics } = loadDesired(stackFiles(text));
  if (state === null) throw new Error(JSON.stringify(diagnostics, null, 1));
  return state;
}

/** Returns what rollcall reads of each service. */
export function servicesOf(text: StackText) {
  const resources = stackFleet(text).roles.get("shop")?.resources ?? [];
  const spec = resources.find((one) => one.spec.type === "compose")?.spec as ComposeSpec;
  return Object.fromEntries((spec.derived?.services ?? []).map((service) => [service.name, service]));
}

export const service = (image: string, more: object = {}) => ({ image, restart: "always", ...more });

export const PASSWORD = { secret_ref: "env:PASSWORD" };
