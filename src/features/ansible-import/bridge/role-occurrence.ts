import type { Play } from "../playbooks/plays.ts";
import type { PlaySection, PlayStep } from "../playbooks/steps.ts";

/** One place in a playbook from which an imported role came. Several places can give the same role. */
export interface RoleOccurrence {
  /** The name of the imported role. */
  readonly role: string;
  readonly play: Play;
  readonly section: PlaySection;
  /** All handlers of the play. */
  readonly handlers: readonly PlayStep[];
}
