/** Returns a release of the shop. Its first version is part of its role. */
function shop(version: string): string {
  return `#!/bin/sh
# The shop, version ${version}.
[ "$1" != --version ] || { echo "shop ${version}"; exit; }
exec busybox httpd -f -p 8080 -h /srv/www
`;
}

/** The downloads of the example fleet's upgrades, by URL. */
export const EXAMPLE_RELEASES: ReadonlyMap<string, string> = new Map(
  ["1.1.0", "1.2.0"].map((version) => [`https://releases.example.org/shop/${version}/shop`, shop(version)]),
);

/** This release crashes shortly after it starts. */
export const BROKEN_RELEASE = "shop 1.2.0";
