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
  ["sles", ["SLES", "Suse"]],
]);

/**
 * The distributions whose other facts follow rules that are not implemented, by family. `ID_LIKE` cannot replace this
 * list, because Ansible reports a derivative that it does not know as a family of its own.
 */
const familyOnly: Readonly<Record<string, readonly string[]>> = {
  Debian: [
    "cumulus-linux",
    "devuan",
    "kali",
    "linuxmint",
    "neon",
    "osmc",
    "pardus",
    "parrot",
    "pop",
    "raspbian",
  ],
  RedHat: ["eurolinux", "miraclelinux", "openEuler", "scientific", "tencentos", "virtuozzo"],
  Suse: ["opensuse", "sl-micro"],
  Gentoo: ["gentoo"],
};

/** Returns the facts about the distribution. An unknown distribution has none. */
export function parseDistribution(
  getLines: FactLines,
  osRelease: ReadonlyMap<string, string>,
): OptionalFacts {
  const id = osRelease.get("ID") ?? "";
  const [name, family] = distributions.get(id) ?? [];
  if (name === undefined)
    return { os_family: Object.keys(familyOnly).find((key) => familyOnly[key]!.includes(id)) };
  const pointRelease = id === "debian" ? /^\d+\.(\d+)$/.exec(getLines("debian_version")[0] ?? "") : null;
  const version = validName(pointRelease?.[0] ?? osRelease.get("VERSION_ID"));
  const [redHatRelease = ""] = getLines("redhat_release");
  const isStream = id === "centos" && redHatRelease.includes("CentOS Stream");
  const isForSap =
    id === "sles" && /sap/i.test(osRelease.get("VARIANT_ID") ?? getLines("suse_product").join());
  return {
    distribution: isForSap ? "SLES_SAP" : name,
    os_family: family,
    // For CentOS Linux, Ansible adds the minor version from another file.
    distribution_version: id === "centos" && !isStream ? /\d+\.\d+/.exec(redHatRelease)?.[0] : version,
    distribution_major_version: version?.split(".")[0],
    distribution_minor_version: pointRelease?.[1],
    distribution_release: isStream ? "Stream" : findRelease(getLines, osRelease),
  };
}

/** Returns the code name from the first source that has one, in the order of Ansible's `get_distribution_codename`. */
function findRelease(getLines: FactLines, osRelease: ReadonlyMap<string, string>): string | undefined {
  const id = osRelease.get("ID");
  if (id === "opensuse-leap" || id === "sles")
    return validName(osRelease.get("VERSION_ID")?.split(".")[1] ?? "0");
  const codename = osRelease.get("VERSION_CODENAME") ?? osRelease.get("UBUNTU_CODENAME");
  if (codename !== undefined) return codename === "" ? "" : validName(codename);
  const lsbCodename = /^(?:Codename:\s*|DISTRIB_CODENAME=)(.+)$/m.exec(getLines("lsb").join("\n"))?.[1];
  if (id === "ubuntu") return validName(lsbCodename);
  // Ansible reads the code names of these distributions from sources that are not collected.
  if (id === "opensuse-tumbleweed" || (id === "debian" && !osRelease.has("VERSION"))) return undefined;
  const findInParentheses = (text = "") => /\(([^()]+)\)$/.exec(text)?.[1];
  return validText(
    findInParentheses(osRelease.get("VERSION")) ??
      lsbCodename ??
      findInParentheses(getLines("redhat_release")[0]) ??
      "NA",
  );
}
