import { connect } from "node:net";
import type { Recheck } from "../../ports/recheck.ts";
import { sendRequest } from "./send-request.ts";

type Answer = Awaited<ReturnType<Recheck["run"]>>;

/** Probes nodes that are marked down, over TCP or HTTP from this machine. `timeLimit` is in milliseconds per probe. */
export function networkRecheck({ timeLimit = 10_000 }: { readonly timeLimit?: number } = {}): Recheck {
  return {
    run: (probe, address) =>
      probe.startsWith("tcp:") ? connects(address, Number(probe.slice(4)), timeLimit) : responds(probe, timeLimit),
  };
}

function connects(host: string, port: number, timeout: number): Promise<Answer> {
  return new Promise((answer) => {
    const end = (passed: boolean, message: string): void => {
      socket.destroy();
      answer({ passed, message });
    };
    const socket = connect({ host, port, timeout });
    socket.on("connect", () => end(true, `port ${port} is open`));
    socket.on("timeout", () => end(false, `port ${port}: no answer within ${timeout / 1000} s`));
    socket.on("error", (error) => end(false, `port ${port}: ${error.message}`));
  });
}

/** Probes a URL. Any status below 400 passes, and redirects are not followed. */
async function responds(url: string, timeLimit: number): Promise<Answer> {
  try {
    const response = await sendRequest(url, { redirect: "manual", signal: AbortSignal.timeout(timeLimit) });
    await response.body?.cancel();
    return { passed: response.status < 400, message: `HTTP ${response.status}` };
  } catch (error) {
    const { name, message, cause } = error as Error;
    if (name === "TimeoutError") return { passed: false, message: `no answer within ${timeLimit / 1000} s` };
    return { passed: false, message: cause instanceof Error ? cause.message : message };
  }
}
