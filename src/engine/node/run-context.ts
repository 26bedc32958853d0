import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { Clock } from "../../ports/clock.ts";
import type { Download } from "../../ports/download.ts";
import type { HeldLock } from "../../ports/observed-store.ts";
import type { Progress } from "../../ports/progress.ts";
import type { Secrets } from "../../ports/secrets.ts";
import type { Transport } from "../../ports/transport.ts";
import type { Webhook } from "../../ports/webhook.ts";
import type { DeclaredResource } from "../../resources/contract.ts";

/** The services and settings shared by all parts of a run. */
export interface RunContext {
  readonly runId: string;
  readonly transport: Transport;
  readonly secrets: Secrets;
  readonly clock: Clock;
  readonly progress: Progress;
  /** The maximum number of nodes handled concurrently. */
  readonly parallel: number;
  /** Downloads files on the controller for nodes that cannot. If absent, there is no such fallback. */
  readonly download?: Download;
  /**
   * The fleet's lock, whose epoch is the fencing token sent to nodes. If absent, each node continues its own counter.
   */
  readonly lock?: HeldLock;
  /** The webhook that receives events. If absent, no notifications are sent. */
  readonly webhook?: Webhook;
  /** Returns the drains that a load balancer has to repeat if a request reloads it, or undefined if there are none. */
  readonly drainsOn?: (host: string) => ChangeRequest["drains"];
  /** Whether the run refuses something that a comparison of this resource needs. Only the live plan of a pull request does. */
  readonly withholds?: (node: string, resource: DeclaredResource) => boolean;
}
