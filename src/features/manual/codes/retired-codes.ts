/** Explanations of the codes that only earlier releases report. Logs and issues still contain them. */
export const RETIRED_CODE_EXPLANATIONS: Readonly<Record<string, string>> = {
  "admins-too": "Before 0.2.0: administrators could bypass the protection of the default branch.",
  "already-rolled-back":
    "In 0.5.0: the previous version was itself rolled back. Later versions of rollcall skip such a release.",
  "byte-order-mark": "Before 0.2.0: the file started with a byte-order mark.",
  "no-earlier-state": "Before 0.2.0: revert found no earlier version of the role.",
  "not-a-role": "Before 0.2.0: revert was given a parcel or an agent.",
  "recheck-missing": "Before 0.2.0: node down was given an empty --recheck.",
  restarting:
    "Before 0.7.0: systemd had restarted an agent twice. That is now a crash-loop, unless it had exited with status 0.",
  "retired-jump": "Before 0.2.0: a node's jump host was retired.",
  "second-look-missing": "Before 0.2.0: the name of second-canary-missing.",
  unproved: "Before 0.2.0: the name of unknown-state.",
};
