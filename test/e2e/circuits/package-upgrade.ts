/**
 * @module Simulates an upgrade of Debian packages on a lab host. The lab repository has only one version of each
 * package, so the packages are rebuilt with a higher version and modified configuration files. Their real maintainer
 * scripts run and may restart services.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { cacheDirectory } from "../../support/lab/base.ts";
import type { LabHost } from "../../support/lab/host.ts";

async function listInstalledPackages(host: LabHost, sources: readonly string[]) {
  const listing = await host.must(
    "dpkg-query -Wf '${source:Package} ${Package} ${Version} ${Architecture}\\n'",
  );
  return listing.split("\n").flatMap((line) => {
    const [source = "", name = "", version = "", architecture] = line.split(" ");
    const file = `${name}_${version.replace(":", "%3a")}_${architecture}.deb`;
    return sources.includes(source) ? { source, name, version, file } : [];
  });
}

/**
 * Rebuilds the installed packages with a higher version and installs them. dpkg keeps edited configuration files.
 * @param sources source package names, because binary packages from one source often depend on each other's exact
 *   version
 */
export async function upgradePackages(host: LabHost, sources: readonly string[]): Promise<void> {
  const packages = await listInstalledPackages(host, sources);
  expect(new Set(packages.map(({ source }) => source))).toEqual(new Set(sources));
  const suffix = "+lab1";
  const exactVersions = packages.map(({ version }) => `s/(= ${version})/(= ${version}${suffix})/g`);
  for (const { name, file } of packages) {
    // The packages of the base image are not in the hosts' repository.
    const baseImagePackage = join(cacheDirectory(), "debs", file);
    if (existsSync(baseImagePackage))
      await host.must(`cat >/srv/lab-apt/${file}`, readFileSync(baseImagePackage));
    await host.must(`set -e; mkdir -p /srv/upgrade; cd /srv/upgrade
      dpkg-deb -R /srv/lab-apt/${file} tree
      sed -i '/^Version:/s/$/${suffix}/; ${exactVersions.join("; ")}' tree/DEBIAN/control
      for path in $(grep -s ^/ tree/DEBIAN/conffiles); do echo >>tree$path; done
      dpkg-deb -Znone -b tree ${name}.deb; rm -r tree`);
  }
  await host.must(
    `DEBIAN_FRONTEND=noninteractive apt-get install -y --no-remove -o Dpkg::Options::=--force-confold /srv/upgrade/*.deb 2>&1 && rm -r /srv/upgrade`,
  );
  expect(await listInstalledPackages(host, sources)).toMatchObject(
    packages.map(({ version }) => ({ version: version + suffix })),
  );
}
