/**
 * @module Upgrades Debian's packages on a lab host, whose repository has one version of each: they are packed again as a newer
 * one, in which every configuration file has changed. Their own scripts run, and restart what they restart.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { cacheDirectory } from "../../support/lab/base.ts";
import type { LabHost } from "../../support/lab/host.ts";

async function installedFrom(host: LabHost, sources: readonly string[]) {
  const listing = await host.must(
    "dpkg-query -Wf '${source:Package} ${Package} ${Version} ${Architecture}\\n'",
  );
  return listing.split("\n").flatMap((line) => {
    const [source = "", name = "", version = "", architecture] = line.split(" ");
    const original = version.replace(/\+lab\d+$/, "");
    const file = `${name}_${original.replace(":", "%3a")}_${architecture}.deb`;
    return sources.includes(source) ? { source, name, version, original, file } : [];
  });
}

/**
 * @param sources names of source packages: the packages of one often need each other's exact version
 * @param conffiles whether dpkg keeps the configuration files that were edited on the host, or installs the new ones
 */
export async function upgradePackages(
  host: LabHost,
  sources: readonly string[],
  conffiles: "confold" | "confnew",
): Promise<void> {
  const packages = await installedFrom(host, sources);
  expect(new Set(packages.map(({ source }) => source))).toEqual(new Set(sources));
  const round = Number(/\+lab(\d+)$/.exec(packages[0]!.version)?.[1] ?? 0) + 1;
  const suffix = `+lab${round}`;
  const exactVersions = packages.map(({ original }) => `s/(= ${original})/(= ${original}${suffix})/g`);
  for (const { name, file } of packages) {
    // What the base was made from is not in the hosts' repository.
    const ofBase = join(cacheDirectory(), "debs", file);
    if (existsSync(ofBase)) await host.must(`cat >/srv/lab-apt/${file}`, readFileSync(ofBase));
    await host.must(`set -e; mkdir -p /srv/upgrade; cd /srv/upgrade
      dpkg-deb -R /srv/lab-apt/${file} tree
      sed -i '/^Version:/s/$/${suffix}/; ${exactVersions.join("; ")}' tree/DEBIAN/control
      for path in $(grep -s ^/ tree/DEBIAN/conffiles); do printf '${"\\n".repeat(round)}' >>tree$path; done
      dpkg-deb -Znone -b tree ${name}.deb; rm -r tree`);
  }
  await host.must(
    `DEBIAN_FRONTEND=noninteractive apt-get install -y --no-remove -o Dpkg::Options::=--force-${conffiles} /srv/upgrade/*.deb 2>&1 && rm -r /srv/upgrade`,
  );
  expect(await installedFrom(host, sources)).toMatchObject(
    packages.map(({ original }) => ({ version: original + suffix })),
  );
}
