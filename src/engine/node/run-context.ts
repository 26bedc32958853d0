import type { Clock } from "../../ports/clock.ts";
import type { Download } from "../../ports/download.ts";
import type { HeldLock } from "../../ports/observed-store.ts";
import type { Progress } from "../../ports/progress.ts";
import type { Secrets } from "../../ports/secrets.ts";
import type { Transport } from "../../ports/transport.ts";
import type { Webhook } from "../../ports/webhook.ts";
import type { Declared } from "../../resources/contract.ts";

/** What every part of one run shares. */
export interface RunContext {
  readonly runId: string;
  readonly transport: Transport;
  readonly secrets: Secrets;
  readonly clock: Clock;
  readonly progress: Progress;
  /** Nodes at work at one time. */
  readonly parallel: number;
  /** Left out: nodes that cannot fetch anything get nothing. */
  readonly download?: Download;
  /** The fleet's lock, whose epoch fences the nodes (DESIGN §4); left out: each node's own count goes on. */
  readonly lock?: HeldLock;
  /** Left out: nobody else is told of what happens. */
  readonly webhook?: Webhook;
  /** Whether the run refuses something that a comparison of this resource needs. Only the live plan of a pull request does. */
  readonly withholds?: (node: string, resource: Declared) => boolean;
}
