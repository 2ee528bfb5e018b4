/** @module Warns about fstab entries that can no longer be mounted after a device is relabelled or reformatted. */

import {
  type Diagnostic,
  type FstabEntry,
  fstabPath,
  isRequiredAtBoot,
  quoted,
  type Settings,
  warningAt,
} from "../../framework/index.ts";
import { canMount } from "../mount/boot-check.ts";
import type { FilesystemFacts } from "./facts.ts";
import { isOverwritten } from "./overwrite-check.ts";
import type { FilesystemSettings } from "./schema.ts";

const sourcesWithTag = (tag: "UUID" | "LABEL", value: string): readonly string[] => [
  `${tag}=${value}`,
  `/dev/disk/by-${tag.toLowerCase()}/${value}`,
];

/**
 * Returns a warning for each fstab entry that is required at boot and that the planned change would break. This is not
 * an error, because a later step may update the entry.
 */
export function brokenEntryWarnings(
  planned: Settings<FilesystemSettings>,
  { device, fstab }: FilesystemFacts,
): readonly Diagnostic[] {
  if (device.state !== "used") return [];
  const isFormatted = isOverwritten(planned, device);
  const label = planned.label ?? (isFormatted ? "" : device.label);
  const labelSources = sourcesWithTag("LABEL", device.label);
  const lostSources = [
    ...(label === device.label ? [] : labelSources),
    ...(isFormatted ? sourcesWithTag("UUID", device.uuid) : []),
  ];
  const getsWrongType = ({ source, type }: FstabEntry) =>
    isFormatted &&
    [planned.device, ...labelSources].includes(source) &&
    !type.split(",").some((one) => canMount(one, planned.type));
  return fstab
    .filter(
      (entry) => isRequiredAtBoot(entry) && (lostSources.includes(entry.source) || getsWrongType(entry)),
    )
    .map(({ source, path, type }) =>
      warningAt(
        isFormatted ? "overwrite" : "label",
        "fstab-entry-broken",
        `Change breaks an entry in ${fstabPath}`,
        `${fstabPath} mounts ${quoted(source)} as ${quoted(type)} on ${quoted(path)}. After this change, the next boot will fail unless a mount step in this run updates that entry.`,
      ),
    );
}
