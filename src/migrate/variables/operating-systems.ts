/** @module Derives facts from the operating systems for which a project is translated. */
import { abandon } from "../migration-error.ts";

/** The facts that all hosts with an operating system share, by their name without the prefix `ansible_`. */
export type OperatingSystem = ReadonlyMap<string, string>;

/** The values of `ansible_distribution` for each value of `ansible_os_family` that Conn3x supports. Source: ansible-core 2.22. */
const distributionsByFamily: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    Debian:
      "Debian,Ubuntu,Raspbian,Neon,KDE neon,Linux Mint,SteamOS,Devuan,Kali,Cumulus Linux,Pop!_OS,Parrot,Pardus GNU/Linux,Uos,Deepin,OSMC,Linux Mint Debian Edition,Univention Corporate Server",
    RedHat:
      "RedHat,RHEL,Fedora,CentOS,Scientific,SLC,Ascendos,CloudLinux,PSBM,OracleLinux,OVS,OEL,Amazon,Amzn,Virtuozzo,XenServer,Alibaba,EulerOS,openEuler,AlmaLinux,Rocky,TencentOS,EuroLinux,Kylin Linux Advanced Server,MIRACLE,UnionTech",
    Suse: "SuSE,SLES,SLED,openSUSE,openSUSE Tumbleweed,SLES_SAP,SUSE_LINUX,openSUSE Leap,ALP-Dolomite,SL-Micro,openSUSE MicroOS",
    Archlinux: "Archlinux,Antergos,Manjaro",
    Alpine: "Alpine",
  }).map(([family, names]) => [family, names.split(",")]),
);

const packageManagers: Readonly<Record<string, string>> = {
  Debian: "apt",
  Suse: "zypper",
  Archlinux: "pacman",
  Alpine: "apk",
};

/**
 * Parses a distribution with an optional version, such as `Debian`, `Rocky-9` or `Ubuntu-24.04`.
 *
 * @throws MigrationError if the distribution is unknown
 */
export function parseOperatingSystem(text: string): OperatingSystem {
  const [, name = "", version, major] = /^(.*?)(?:-((\d+)[\d.]*))?$/.exec(text.trim().toLowerCase()) ?? [];
  for (const [family, names] of distributionsByFamily) {
    const distribution = names.find((one) => one.toLowerCase() === name);
    if (distribution === undefined) continue;
    const facts = Object.entries({
      system: "Linux",
      os_family: family,
      pkg_mgr: packageManagers[family],
      distribution,
      distribution_major_version: major,
      distribution_version: version === major ? undefined : version,
    });
    return new Map(facts.flatMap(([fact, value]) => (value ? [[fact, value]] : [])));
  }
  return abandon(
    `The operating system "${text}" is not known. Pass values of ansible_distribution with optional versions, as in -os Debian-13,Ubuntu-24.04.`,
  );
}
