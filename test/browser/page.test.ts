import { readFileSync } from "node:fs";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { backupAction } from "../../src/features/backups/backup-action.ts";
import { renderBoardPage as pageOf } from "../../src/features/board/page/page.ts";
import { largeView, troubledFleet, viewOf } from "../support/features/board/page-fleet.ts";
import { BACKUP, startStackDesk } from "../support/workspace/stack-desk.ts";
import { launchChromium } from "./launch-chromium.ts";

let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(() => browser.close());

const SMALL = pageOf(viewOf(troubledFleet()));
const LARGE = pageOf(largeView());

/** The number of texts on the page, and those with too little contrast against their background. */
interface Contrasts {
  readonly texts: number;
  readonly faint: readonly string[];
}
const CONTRASTS = readFileSync("test/browser/contrasts.js", "utf8");

/** Opens the markup in a browser, and collects all further requests, console messages and errors. */
async function opened(markup: string, options: BrowserContextOptions = {}): Promise<{ page: Page; heard: string[] }> {
  const page = await browser.newPage(options);
  const heard: string[] = [];
  await page.route("**", (route) => {
    if (route.request().url() === "http://board.example/")
      return route.fulfill({ contentType: "text/html", body: markup });
    heard.push(route.request().url());
    return route.abort();
  });
  page.on("console", (message) => heard.push(message.text()));
  page.on("pageerror", ({ message }) => heard.push(message));
  await page.goto("http://board.example/");
  return { page, heard };
}

it("the HTML board makes no requests, has readable contrast and blocks injected scripts and images", async () => {
  const { page, heard } = await opened(SMALL);
  expect(heard).toEqual([]);
  await expectContrast(page);
  const foreign = `<script>document.title = "taken over"</script><img src="http://evil.example/x"><iframe src="http://evil.example/"></iframe><p style="color:red">`;
  const attacked = await opened(SMALL.replace("<main>", `<main>${foreign}`));
  expect(await attacked.page.title()).toBe("3 things need you · rollcall board");
  expect(attacked.heard.filter((one) => one.startsWith("http"))).toEqual([]);
  expect(attacked.heard.filter((one) => one.includes("Content Security Policy"))).toHaveLength(4);
});

async function expectContrast(page: Page): Promise<void> {
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    const { texts, faint } = await page.evaluate<Contrasts>(CONTRASTS);
    expect(texts).toBeGreaterThan(100);
    expect(faint, colorScheme).toEqual([]);
  }
}

/** Returns the CPU seconds that loading the page takes. Wall time would include other tests on the machine. */
async function workOf(page: Page): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  await page.reload();
  const { metrics } = await session.send("Performance.getMetrics");
  return metrics.find(({ name }) => name === "TaskDuration")?.value ?? Number.NaN;
}

it("the HTML board fits a phone screen and is readable without JavaScript or CSS", async () => {
  const bare = SMALL.replace(/<style>.*?<\/style>/s, "");
  const { page } = await opened(bare, { javaScriptEnabled: false });
  const [text] = await page.locator("main").allInnerTexts();
  expect(text).toContain("web-02 changed on the node role:host since 2 Nov 10:00\n");
  expect(text).toContain("\nrollcall apply web-02\n");
  expect(text).toMatch(/edge v8\t0\t0\t3\t1\t\t\t– declined\t▲ failed\t○ waiting/);
  const phone = await opened(SMALL, { viewport: { width: 390, height: 800 } });
  expect(await phone.page.evaluate("document.documentElement.scrollWidth")).toBe(390);
});

it("the HTML board renders 10,000 nodes with a few times the work of a small fleet, shows its age and can be searched", async () => {
  const small = await opened(SMALL);
  const { page } = await opened(LARGE);
  expect((await workOf(page)) / (await workOf(small.page))).toBeLessThan(10);
  await expectContrast(page);
  expect(await page.textContent("#age.old")).toMatch(/^as of 30 Nov 09:20 UTC, \d+ days ago$/);
  await page.keyboard.press("/");
  await page.keyboard.type("db-osl-0120");
  const found = page.locator(".f:visible");
  expect(await found.allInnerTexts()).toEqual([expect.stringMatching(/nodes of class db.*\n+db-osl-0120$/s)]);
  await page.keyboard.press("Escape");
  expect(await found.count()).toBeGreaterThan(30);
});

it("a phone shows each stack's tags, backup and reading without scrolling sideways", async () => {
  const desk = await startStackDesk({ stacks: ["shop", "customer-documentation"], backup: BACKUP });
  await desk.restart(null, ["n1"], { action: backupAction(false) });
  const { page } = await opened((await desk.board("text")).text, { viewport: { width: 390, height: 800 } });

  expect(await page.textContent("#stacks")).toMatch(/app 1\.1, db 17\.2\s*backed up 30 Nov [\d:]+\s*read 30 Nov/);
  expect(await page.textContent("#todo")).toContain("n2 not backed up yet");
  expect(await page.$eval("#stacks .scroll", (table) => table.scrollWidth - table.clientWidth)).toBe(0);
});
