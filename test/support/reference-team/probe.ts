import { get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";

/** Requests a page on a new connection. Resolves with its text, or with the reason for a failure. */
export function requestPage(url: string): Promise<{ readonly page?: string; readonly failure?: string }> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, timeout: 60_000 }, async (response) => {
      const page = (await response.toArray().catch(() => [])).join("").trim();
      resolve(response.statusCode === 200 ? { page } : { failure: `status ${response.statusCode}` });
    });
    request.on("timeout", () => request.destroy(new Error("no answer")));
    request.on("error", ({ message }) => resolve({ failure: message }));
  });
}

/** Requests a page several times a second. Failures count from its first success on. */
export class Probe {
  readonly #url: string;
  readonly #failures: string[] = [];
  #hasWorked = false;
  #isRunning = false;
  #loop: Promise<void> | undefined;

  constructor(url: string) {
    this.#url = url;
  }

  start(): void {
    this.#isRunning = true;
    this.#loop = this.#run();
  }

  /** Resolves once the request in flight has ended. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#loop;
  }

  /** Returns the failures since the last call. A probe that has never worked has proved nothing, and says so. */
  async takeFailures(): Promise<readonly string[]> {
    await this.stop();
    await this.#request();
    this.start();
    return this.#hasWorked ? this.#failures.splice(0) : ["the site has never answered"];
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      await this.#request();
      await pause(200);
    }
  }

  async #request(): Promise<void> {
    const { failure } = await requestPage(this.#url);
    this.#hasWorked ||= failure === undefined;
    if (failure !== undefined && this.#hasWorked) this.#failures.push(`${new Date().toISOString()} ${failure}`);
  }
}
