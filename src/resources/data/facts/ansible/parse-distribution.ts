/** @module Derives Ansible's `distribution*` and `os_family` facts. */

import { type FactLines, type OptionalFacts, validName, validText } from "./fact-lines.ts";

/** Ansible's names of a distribution and its family, by the `ID` in os-release(5). */
const distributions: ReadonlyMap<string, readonly [name: string, family: string]> = new Map([
  ["debian", ["Debian", "Debian"]],
  ["ubuntu", ["Ubuntu", "Debian"]],
  ["rhel", ["RedHat", "RedHat"]],
  ["centos", ["CentOS", "RedHat"]],
  ["rocky", ["Rocky", "RedHat"]],
  ["almalinux", ["AlmaLinux", "RedHat"]],
  ["ol", ["OracleLinux", "RedHat"]],
  ["fedora", ["Fedora", "RedHat"]],
  ["amzn", ["Amazon", "RedHat"]],
  ["alpine", ["Alpine", "Alpine"]],
  ["arch", ["Archlinux", "Archlinux"]],
  ["opensuse-leap", ["openSUSE Leap", "Suse"]],
  ["opensuse-tumbleweed", ["openSUSE Tumbleweed", "Suse"]],
]);

/** The families of the distributions whose other facts follow rules that are not implemented. */
const familyOnly: ReadonlyMap<string, string> = new Map([
  ["raspbian", "Debian"],
  ["linuxmint", "Debian"],
  ["devuan", "Debian"],
  ["kali", "Debian"],
  ["sles", "Suse"],
]);

/** Returns the facts about the distribution. An unknown distribution has none. */
export function parseDistribution(
  getLines: FactLines,
  osRelease: ReadonlyMap<string, string>,
): OptionalFacts {
  const id = osRelease.get("ID") ?? "";
  const [name, family = familyOnly.get(id)] = distributions.get(id) ?? [];
  if (name === undefined) return { os_family: family };
  const pointRelease = id === "debian" ? /^\d+\.(\d+)$/.exec(getLines("debian_version")[0] ?? "") : null;
  const version = validName(pointRelease?.[0] ?? osRelease.get("VERSION_ID"));
  const [redHatRelease = ""] = getLines("redhat_release");
  const isStream = redHatRelease.includes("CentOS Stream");
  return {
    distribution: name,
    os_family: family,
    // For CentOS Linux, Ansible adds the minor version from another file.
    distribution_version: id === "centos" && !isStream ? /\d+\.\d+/.exec(redHatRelease)?.[0] : version,
    distribution_major_version: version?.split(".")[0],
    distribution_minor_version: pointRelease?.[1],
    distribution_release: isStream ? "Stream" : findRelease(id, osRelease, redHatRelease),
  };
}

function findRelease(
  id: string,
  osRelease: ReadonlyMap<string, string>,
  redHatRelease: string,
): string | undefined {
  const codename = osRelease.get("VERSION_CODENAME");
  if (id === "opensuse-leap") return validName(osRelease.get("VERSION_ID")?.split(".")[1]);
  if (id === "alpine") return "NA";
  if (codename !== undefined) return codename === "" ? "" : validName(codename);
  return validText(/\(([^()]+)\)$/.exec(osRelease.get("VERSION") ?? redHatRelease)?.[1]);
}
