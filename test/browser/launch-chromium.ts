import { execFileSync } from "node:child_process";
import { type Browser, chromium } from "playwright-core";

/** Starts this machine's Chromium without its background traffic, and installs it first if necessary. */
export function launchChromium(): Promise<Browser> {
  const executablePath = execFileSync("bash", ["test/browser/chromium.sh"], { encoding: "utf8" }).trim();
  const quiet = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"];
  return chromium.launch({
    executablePath,
    chromiumSandbox: process.getuid?.() !== 0,
    args: [...quiet, "--disable-component-update", "--disable-sync"],
  });
}
