import { readFileSync } from "node:fs";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { COMMENT_WIDTH, commentPage } from "../support/features/plans/comment-page.ts";
import { launchChromium } from "./launch-chromium.ts";

let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(() => browser.close());

const FIRST_SCREEN = 600;

it.each([
  ["one-line", ["Reloads nginx on 4 nodes", "client_max_body_size 10m", "client_max_body_size 25m"]],
  ["new-service", ["50 new nodes", "NOPASSWD: ALL", "May lock out SSH", "health as root", "Redis for sessions"]],
  ["variable", ["restarts 8 services on 5 nodes", "db1.shop.internal → db2.shop.internal"]],
  ["secret-rotation", ["restarts billing, orders on 5 nodes", "age:payment_key gets a new value"]],
  ["removed-administrator", ["irreversible", "bob@laptop", "Removes user:bob of role host", "stays as it is"]],
  ["parcel", ["apply as root", "rollback as root", "Archive the carts", "stays as it is"]],
])("the comment for the change %s shows its cause and dangers in the first 600 pixels", async (name, texts) => {
  const page = await browser.newPage({ viewport: { width: COMMENT_WIDTH, height: FIRST_SCREEN } });
  await page.setContent(commentPage(readFileSync(`test/golden/plan-comment/shop-${name}.md`, "utf8")));
  for (const text of texts) {
    const block = page.locator("main > :is(h3, p), main > :is(ul, ol, pre) > *").filter({ hasText: text }).first();
    const { y, height } = await block.boundingBox({ timeout: 60_000 });
    expect(y + height, text).toBeLessThanOrEqual(FIRST_SCREEN);
  }
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(COMMENT_WIDTH);
  await page.close();
});
