import { expect } from "vitest";
import { MACHINES, type Site } from "./site.ts";

const SERVICES = ["haproxy", "postgresql@15-main", "redis-server", "shop"];

/** Reads what tells later whether a machine has rebooted, or a service has restarted. */
export function readMarks(site: Site) {
  return Promise.all(MACHINES.map(async (name) => ({ name, ...(await site.machine(name).starts(SERVICES)) })));
}

/** Checks the keys of an `expect` step on the machines. Returns the marks for the next such step. */
export async function expectState(site: Site, expected, earlier) {
  const {
    serves = {},
    answers = {},
    contains = {},
    accounts = {},
    balances,
    restarted,
    rebooted = [],
    ...unknown
  } = expected;
  expect(unknown).toEqual({});

  for (const [name, page] of Object.entries(serves))
    expect(await site.machine(name).request(), `the page of ${name}`).toBe(page);
  for (const [name, isWorking] of Object.entries(answers))
    expect((await site.machine(name).request()) !== null, `whether the shop works on ${name}`).toBe(isWorking);
  for (const [name, files] of Object.entries(contains))
    for (const [path, text] of Object.entries(files))
      expect(await site.machine(name).read(path), `${path} on ${name}`).toContain(text);
  for (const [account, names] of Object.entries(accounts)) {
    const found = await Promise.all(MACHINES.map((name) => site.machine(name).hasAccount(account)));
    expect(
      MACHINES.filter((_, index) => found[index]),
      `the machines with the account ${account}`,
    ).toEqual(names);
  }
  if (balances) expect((await site.balancedServers()).toSorted(), "the servers in the load balancer").toEqual(balances);

  const marks = await readMarks(site);
  const booted = marks.filter(({ boot }, index) => boot !== earlier[index].boot).map(({ name }) => name);
  expect(booted, "the machines that have rebooted").toEqual(rebooted);

  const started = marks.flatMap(({ name, services }, index) =>
    Object.entries(earlier[index].services)
      .filter(([service, start]) => services[service] !== start)
      .map(([service]) => `${name} ${service}`),
  );
  if (restarted) expect(started, "the services that have restarted").toEqual(restarted);
  return marks;
}
