/** @module Parses the list of installed packages, and tells the base system from the packages that were added later. */
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import type { InstalledPackage, Survey } from "../survey.ts";

interface PackageRecord {
  readonly name: string;
  readonly source: string;
  /** The priority, section, selection and version with dpkg, and `time=SECONDS` with rpm. */
  readonly attributes: readonly string[];
  /** The related names, of which only one of each inner list is needed. */
  readonly depends: readonly (readonly string[])[];
  readonly recommends: readonly (readonly string[])[];
  readonly provides: readonly string[];
}

/** The packages that an installer selects for the hardware or the cloud, or as a whole system. */
const installerPackage =
  /^(?:linux-(?:image|headers|modules|base|generic|virtual|lts|firmware)|kernel(?:-|$)|grub|shim|firmware-|task-|cloud-init|alpine-|apk-tools|busybox|gpg-pubkey$|ubuntu-(?:minimal|server|standard))|-microcode$/;

/** Returns the installed packages by name, from the sections of `c3x_print_system`. */
export function parsePackages(sections: Sections, manager: Survey["packageManager"]): Survey["packages"] {
  const records = sections.lines("packages").map(parseRecord);
  const offers = records.flatMap(({ name, provides }) =>
    [name, ...provides].map((offered) => ({ name, offered })),
  );
  const providers = Map.groupBy(offers, ({ offered }) => offered);
  const resolve = (self: string, relations: PackageRecord["depends"]) => [
    ...new Set(
      relations.flatMap((alternatives) =>
        alternatives
          .flatMap((one) => providers.get(one) ?? [])
          .slice(0, 1)
          .flatMap(({ name }) => (name === self ? [] : name)),
      ),
    ),
  ];
  const resolved = records.map((record) => ({
    record,
    depends: resolve(record.name, record.depends),
    recommends: resolve(record.name, record.recommends),
  }));
  const needed = new Set(resolved.flatMap(({ depends, recommends }) => [...depends, ...recommends]));
  const { isManual, isBase } = origins[manager](sections, records, needed);
  return new Map(
    resolved.map(({ record, depends, recommends }) => [
      record.name,
      {
        name: record.name,
        version: record.attributes[3] ?? "",
        source: record.source,
        depends,
        recommends,
        isManual: isManual(record),
        isBase: installerPackage.test(record.name) || isBase(record),
        isHeld: record.attributes.includes("hold"),
      } satisfies InstalledPackage,
    ]),
  );
}

/** Returns the packages of the initial installation that are gone. Upgrades replace libraries and the installer's packages. */
export const listRemovedPackages = (sections: Sections, packages: Survey["packages"]): readonly string[] =>
  [...new Set(sections.lines("initial-packages"))].filter(
    (name) => !packages.has(name) && !name.startsWith("lib") && !installerPackage.test(name),
  );

function parseRecord(line: string): PackageRecord {
  const [name = "", source = "", attributes = "", ...relations] = line.split("\t");
  const [depends = [], recommends = [], provides = []] = relations.map((field) =>
    field.split(",").map((group) => group.split("|").map(toName)),
  );
  return {
    name,
    source: source.replace(/-[^-]+-[^-]+\.src\.rpm$/, ""),
    attributes: attributes.split(" "),
    depends,
    recommends,
    provides: provides.flat().filter((one) => one !== ""),
  };
}

/** Removes the version, the architecture and the repository tag from a reference to a package. */
const toName = (reference: string): string => reference.trim().replace(/(?::any|[ <>=~@]).*/, "");

type OriginRules = Readonly<Record<"isManual" | "isBase", (record: PackageRecord) => boolean>>;

const getInstallTime = ({ attributes }: PackageRecord): number => Number(attributes[0]?.replace("time=", ""));

/** The rules of each package manager. `needed` has the packages that others depend on or recommend. */
const origins: Readonly<
  Record<
    Survey["packageManager"],
    (sections: Sections, records: readonly PackageRecord[], needed: ReadonlySet<string>) => OriginRules
  >
> = {
  dpkg(sections, _, needed) {
    const [automatic, initial] = [
      new Set(sections.lines("automatic-packages")),
      new Set(sections.lines("initial-packages")),
    ];
    // Without a record of the installation, assume the installer's default selection (Debian Policy 2.5).
    const priorities = initial.size > 0 ? ["required"] : ["required", "important", "standard"];
    return {
      // debootstrap marks all of its libraries as manually installed.
      isManual: ({ name, attributes }) =>
        !automatic.has(name) && !(needed.has(name) && /libs$/.test(attributes[1] ?? "")),
      isBase: ({ name, attributes }) => initial.has(name) || priorities.includes(attributes[0]!),
    };
  },
  // rpm records neither fact, and dnf cannot be queried without writing to its logs and caches.
  rpm(_, records, needed) {
    const firstTime = records.reduce((first, one) => Math.min(first, getInstallTime(one)), Infinity);
    return {
      isManual: ({ name }) => !needed.has(name),
      isBase: (record) => getInstallTime(record) < firstTime + 900,
    };
  },
  apk(sections) {
    const world = new Set(sections.lines("/etc/apk/world").map(toName));
    return {
      isManual: ({ name }) => world.has(name),
      isBase: ({ name }) => /^(?:musl|libc-utils$|openrc$)/.test(name),
    };
  },
};
