/** @module Describes which packages a step changes or depends on. Snaps and Flatpak applications count as packages. */
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/** The packages of one package manager that a change involves. */
export interface SoftwareFootprint {
  /** The resource type, which stands for the package manager. */
  readonly type: string;
  /** The names without an architecture or branch. The list is empty if the step does not manage packages. */
  readonly names: readonly string[];
  /** Set if the step changes the available packages, and therefore how the package manager resolves a request. */
  readonly changesCandidates?: true;
}

/** The paths in which package managers record their repositories and the installed and held packages. */
export const packageDatabases = [
  ...[
    "/var/lib/dpkg",
    "/var/lib/apt",
    "/var/lib/rpm",
    "/var/lib/pacman",
    "/var/lib/snapd",
    "/var/lib/flatpak",
  ],
  ...["/etc/apk", "/etc/dnf", "/etc/yum", "/etc/yum.repos.d", "/etc/zypp", "/etc/pacman.conf"],
];

/** Returns the packages, other than its own, that a planned change involves, or undefined if they are not known. */
export function forecastInvolvedPackages(
  kind: AnyStepImplementation,
  object: PlainObject,
  found: ReadResult<unknown>,
): readonly string[] | undefined {
  const { reach, involves } = kind.occupies;
  if (reach !== "software" || found.state !== "present") return undefined;
  return involves === undefined ? [] : involves(toReadRequest(kind, object, found.facts));
}

/**
 * Returns the packages that a step involves, or undefined if it may involve any package.
 *
 * @param involved the result of {@link forecastInvolvedPackages}
 */
export function getSoftwareFootprint(
  { type, occupies: { reach } }: AnyStepImplementation,
  id: string,
  involved: readonly string[] | undefined,
): SoftwareFootprint | undefined {
  if (reach === "configuration") return { type, names: [] };
  if (reach === "repositories") return { type, names: [], changesCandidates: true };
  return (
    involved && { type, names: [...id.split(", "), ...involved].map((name) => name.replace(/[:/].*/, "")) }
  );
}

/** Checks whether a change can affect the packages of a step. A package can install software of another kind, such as a snap. */
export const mayShareSoftware = (change: SoftwareFootprint, step: SoftwareFootprint): boolean =>
  change.names.some((name) => change.type !== step.type || step.names.includes(name));
