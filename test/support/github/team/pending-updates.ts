import type { Edits } from "./memory-git.ts";
import { all, node, role, STAGING } from "./shop.ts";

/** A stack with a volume. Its updates are never safe, so they wait for a person. */
export const dataImage = (index: number, tag: number): Edits => ({
  [`host-roles/data${index}/files/stack/compose.yaml`]: `services:
  app: { image: "data/app:1.${tag}", restart: always, volumes: ["data:/data"] }
volumes: { data: {} }
`,
});

/** Adds roles with such stacks to the shop's staging node. */
export function dataStacks(count: number): Edits {
  const names = Array.from({ length: count }, (_, index) => `data${index}`);
  const roles = names.map((name, index) =>
    all(
      role(name, { more: `  - { type: compose, name: ${name}, source: stack, holds_data: [app] }\n` }),
      dataImage(index, 0),
    ),
  );
  return all(...roles, node(STAGING, ["api", "cart", "mail", ...names]));
}
