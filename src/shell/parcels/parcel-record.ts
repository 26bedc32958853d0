import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";

/**
 * What a node knows about a parcel's `apply`. `unused` means that the attempt ended before that step, and `unrecorded`
 * that a failed attempt has left only its rollback script.
 */
const RECORD_STATES = ["none", "unused", "unrecorded", "started", "rolled-back"] as const;
type ParcelRecordState = (typeof RECORD_STATES)[number];

const probe = defineProbe({
  name: "parcel_record",
  script: `for rc_key in "$@"; do
rc_record_of=$rc_state/undo/parcel:$rc_key
if [ -e "$rc_record_of/.record/rolled-back" ]; then rc_answer "$rc_key" rolled-back
elif [ -e "$rc_record_of/.record/started" ]; then rc_answer "$rc_key" started
elif [ -d "$rc_record_of/.record" ]; then rc_answer "$rc_key" unused
else for rc_file in "$rc_record_of"/[0-9]*/do; do [ ! -e "$rc_file" ] || rc_answer "$rc_key" unrecorded; done
fi
done`,
  simulate: (node, parcel) => {
    const record = node.parcelRecords.get(parcel);
    return record === undefined ? [] : [record.isRolledBack ? "rolled-back" : "started"];
  },
});

export function parcelRecordQuery(parcel: string): ProbeQuery {
  return { probe, key: parcel };
}

export function readParcelRecord(parcel: string, facts: NodeFacts): ParcelRecordState {
  const [answer] = probeAnswerLines(parcelRecordQuery(parcel), facts);
  return RECORD_STATES.find((state) => state === answer) ?? "none";
}
