/** How long a machine has run, and how full it is. A value that it did not report is null. */
export interface MachineUsage {
  readonly uptimeMs: number | null;
  readonly memoryPercent: number | null;
  readonly disks: readonly DiskUsage[];
}

export interface DiskUsage {
  /** Where it is mounted. */
  readonly path: string;
  readonly bytes: number;
  /** As `df` counts it, which leaves out the blocks that are reserved for root. */
  readonly percent: number;
}

export interface FullDisk extends DiskUsage {
  readonly node: string;
}

export function isAlmostFull({ percent }: DiskUsage): boolean {
  return percent >= 90;
}
