export interface ParcelCase {
  readonly steps?: object;
  readonly registration?: object;
  readonly targets?: readonly string[];
}

/** Returns the files of the registered parcel `tz` in a fleet that requires no signatures. */
export function parcelFiles({ steps = {}, registration = {}, targets = ["n1", "n2", "n3"] }: ParcelCase = {}) {
  const manifest = {
    id: "tz",
    title: "Time zone UTC",
    targets: ["all"],
    apply: "timedatectl set-timezone UTC",
    verify: 'test "$(cat /etc/timezone)" = UTC',
    rollback: "restore",
    ...steps,
  };
  const registered = { generation: "2", by: "octocat", at: "2026-11-30", targets, ...registration };
  return {
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2", signatures: "off" }),
    "parcels/tz/parcel.yaml": JSON.stringify(manifest),
    "parcels/tz/registration.yaml": JSON.stringify(registered),
  };
}
