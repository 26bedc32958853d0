import { expect } from "vitest";
import type { FleetNode } from "../fleet-node.ts";

/**
 * Shell functions for flat apt repositories in /srv/SUITE on a node.
 *
 * - `release SUITE NAME VERSION [CONTROL_LINE [SHELL]]` publishes a package with a conffile. It cannot be configured while
 *   /run/broken exists, and its installation waits while /run/slow exists, after creating /run/waiting. SHELL runs in the
 *   package's directory, and may add files.
 * - `withdraw SUITE NAME VERSION` stops offering a version.
 * - `use_suites SUITE...` makes these the node's only sources.
 */
const FUNCTIONS = `sign_suite() (
  cd /srv/$1 && printf 'Suite: %s\\nDate: %s\\nSHA256:\\n %.64s %s Packages\\n' $1 "$(date -Ru)" "$(sha256sum Packages)" $(stat -c %s Packages) >Release
)
release() (
  mkdir -p /srv/$1 && cd "$(mktemp -d)" && mkdir DEBIAN etc && chmod 755 .
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: x\\nDescription: x\\n%s\\n' $2 $3 "$4" | grep . >DEBIAN/control
  echo $3 >etc/$2.conf && echo /etc/$2.conf >DEBIAN/conffiles
  printf '#!/bin/sh\\nwhile test -e /run/slow; do touch /run/waiting; sleep 0.1; done\\n! test -e /run/broken\\n' >DEBIAN/postinst
  chmod 755 DEBIAN/postinst && eval "$5"
  deb=/srv/$1/$2_$3.deb && dpkg-deb -Znone -b . $deb >/dev/null
  { cat DEBIAN/control; printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' $2_$3.deb $(stat -c %s $deb) "$(sha256sum $deb)"; } >>/srv/$1/Packages
  sign_suite $1
)
withdraw() (
  cd /srv/$1 && awk -v RS= -v ORS='\\n\\n' -v file="./$2_$3.deb" '!index($0, file)' Packages >Packages.new
  mv Packages.new Packages && sign_suite $1
)
use_suites() {
  rm -f /etc/apt/sources.list.d/*
  for suite; do echo "deb [trusted=yes] copy:/srv/$suite ./"; done >/etc/apt/sources.list
}`;

/** Runs shell with the repository functions, expects it to succeed, and returns its output on one line. */
export async function withRepository(node: FleetNode, command: string): Promise<string> {
  const { code, stdout, stderr } = await node.exec(`set -e\n${FUNCTIONS}\n${command}`);
  expect(code, stderr).toBe(0);
  return stdout.trim().replace(/\s+/g, " ");
}

/** Asks dpkg for the versions of packages, as in `app=2 lib=1`. Those that are not installed are left out. */
export function installedVersions(node: FleetNode, names: string): Promise<string> {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: these are the fields of dpkg-query
  const format = "${db:Status-Status} ${Package}=${Version}\\n";
  return withRepository(node, `dpkg-query -W -f='${format}' ${names} 2>/dev/null | sed -n 's/^installed //p'`);
}
