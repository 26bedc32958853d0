/** The shop as it is released; its first version comes with its role. */
function shop(version: string): string {
  return `#!/bin/sh
# The shop, version ${version}.
[ "$1" != --version ] || { echo "shop ${version}"; exit; }
exec busybox httpd -f -p 8080 -h /srv/www
`;
}

/** What the example fleet's upgrades fetch, by address. */
export const EXAMPLE_RELEASES: ReadonlyMap<string, string> = new Map(
  ["1.1.0", "1.2.0"].map((version) => [`https://releases.example.org/shop/${version}/shop`, shop(version)]),
);

/** It ends a moment after its start. */
export const BROKEN_RELEASE = "shop 1.2.0";
