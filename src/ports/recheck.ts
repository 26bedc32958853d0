/** Probes a node that is marked down, from the controller. The probe is a URL or a port such as `tcp:443`. */
export interface Recheck {
  run(probe: string, address: string): Promise<{ readonly passed: boolean; readonly message: string }>;
}
