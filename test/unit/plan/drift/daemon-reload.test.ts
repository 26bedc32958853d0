import { expect, it } from "vitest";
import { UNKNOWN_UNIT } from "../../../../src/model/node/node-facts.ts";
import { withDaemonReloads } from "../../../../src/plan/drift/daemon-reload.ts";

/** A path is a file that is removed, and anything else is the start of `NAME` or `USER:NAME`. */
function planned(words: readonly string[], unit: object = {}): string {
  const steps = words.map((word) => {
    const [name, user = null] = word.split(":").reverse();
    const operation = word.startsWith("/")
      ? { do: "remove-file", path: word }
      : { do: "start-unit", unit: { name, user } };
    return { operations: [operation] };
  });
  const facts = { pending: new Map(), units: new Map([["a", { ...UNKNOWN_UNIT, ...unit }]]) };
  return withDaemonReloads(steps, facts)
    .flatMap(({ operations }) => operations)
    .map((one) => (one.do === "reload-daemon" ? `reload(${one.user ?? ""})` : one.do.split("-")[0]))
    .join(" ");
}

it.each([
  ["a quadlet", ["/etc/containers/systemd/a.container", "a", "b"], {}, "remove reload() start start"],
  ["a unit below /usr/local", ["/usr/local/lib/systemd/system/b.service"], {}, "remove reload() own"],
  ["a unit below /lib", ["/lib/systemd/system/b.timer"], {}, "remove reload() own"],
  ["a quadlet that no unit follows", ["/etc/containers/systemd/a.network"], {}, "remove reload()"],
  ["a unit's source", ["/etc/init.d/a", "a"], { sourcePath: "/etc/init.d/a" }, "remove reload() start"],
  ["fstab while a unit is missing", ["/etc/fstab", "a"], { loadState: "not-found" }, "remove reload() start"],
  ["fstab otherwise", ["/etc/fstab", "a"], {}, "remove start"],
  ["another file of Podman", ["/etc/containers/storage.conf", "a"], {}, "remove start"],
  [
    "a user's quadlet, when a system unit starts first",
    ["/home/ana/.config/containers/systemd/b.container", "a", "ana:b"],
    {},
    "remove reload() start reload(ana) start",
  ],
])("the managers that need it are reloaded after a change of %s", (_what, words, unit, expected) => {
  expect(planned(words, unit)).toBe(expected);
});
