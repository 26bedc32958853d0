import { parse } from "yaml";
import { codeBlocks } from "../../../support/docs/code-blocks.ts";

const blocks = ["docs/guides/migrations.md", "docs/reference/dumps.md"].flatMap((page) => codeBlocks(page));

/** The manual's dumps, by their volumes. */
export const RECIPES: Record<string, { dump: string; load: string }> = Object.assign(
  {},
  ...blocks.filter(({ text }) => text.includes("dump:")).map(({ text }) => parse(text)[0].data),
);
