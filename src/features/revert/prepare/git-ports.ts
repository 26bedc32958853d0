import type { History } from "../../../ports/history.ts";
import type { Repository } from "../../../ports/repository.ts";

/** What a revert reads from git. */
export interface GitPorts {
  readonly repository: Repository;
  readonly history: History;
}
