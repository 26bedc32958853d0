/**
 * Each level lets runs change nodes that the version before it left alone. A fleet reaches a build's newest level with
 * the first new generation that this build reconciles, because upgrading rollcall alone must not change a node.
 */
export const REPAIR_LEVELS = {
  /** Since 0.3.0, runs repair a node that waits for a change. */
  waitingNodes: 1,
  /** Since 0.7.0, runs look for new secrets on pending nodes too, and an ignored file's restart holds up no rollout. */
  driftedNodes: 2,
} as const;

export const NEWEST_REPAIR_LEVEL: number = Math.max(...Object.values(REPAIR_LEVELS));

export function formatRepairLevel(level: number): string {
  return `level ${level}\nThis limits what runs do after an upgrade. See docs/state-format.md of rollcall.\n`;
}

/** Versions before 0.7.0 wrote no number. They check only that the file exists, and never rewrite it. */
export function parseRepairLevel(text: string): number {
  return Number(/^level ([1-9]\d{0,5})$/m.exec(text)?.[1] ?? REPAIR_LEVELS.waitingNodes);
}
