/**
 * @module Records a container's original settings in a container label, so that later runs can detect changes.
 *
 * The output of `inspect` mixes these settings with defaults from Docker or Podman, the image and `containers.conf`,
 * and it varies between versions. Other tools guess which values are defaults, and recreate containers on every run
 * when they guess wrong. The label stays accurate because these settings, except for `networks`, cannot change after
 * creation. It never contains the values of environment variables.
 */

import { type Desired, knownEntries, knownStrings } from "../../framework/index.ts";
import type { InspectedContainer } from "./facts.ts";
import type { ContainerSettings } from "./schema.ts";

export const recordLabelKey = "conn3x.created-from";

const recordedSettings = [
  "command",
  "ports",
  "volumes",
  "networks",
  "options",
  "user",
  "labels",
  "environment",
  "secret_environment",
] as const;

/**
 * The settings that a container was created with, as recorded in its label. Each one is stored as a list of strings.
 * For maps such as `environment`, only the keys are stored. The `user` list has zero or one element.
 */
export type ContainerSettingsLabel = Readonly<Record<(typeof recordedSettings)[number], readonly string[]>>;

/**
 * Distinguishes `user = ""` from an unset `user`. The two are recorded differently in the container's label, and
 * changing the label would needlessly restart a quadlet container.
 */
export type ContainerUserIsSetFlag = { readonly isUserSet: boolean };

/** The settings of a container that is being created. */
export type ContainerSpec = Desired<ContainerSettings> &
  ContainerUserIsSetFlag & { readonly isEnvironmentSensitive?: boolean };

/**
 * Formats the `--label` argument that records the settings a container was created with. The value is encoded, because
 * Podman 4 splits label values at commas and quotes.
 */
export function formatRecordLabel(
  spec: Pick<ContainerSpec, (typeof recordedSettings)[number] | "isUserSet">,
): string {
  const words = (name: (typeof recordedSettings)[number]): readonly string[] => {
    if (name === "user") return spec.isUserSet ? [spec.user] : [];
    return [...knownStrings(spec[name]), ...knownEntries(spec[name]).map(([key]) => key)];
  };
  const record = recordedSettings
    .map((name) => [name, words(name)] as const)
    .filter(([, list]) => list.length > 0);
  return `${recordLabelKey}=${Buffer.from(JSON.stringify(Object.fromEntries(record))).toString("base64url")}`;
}

/**
 * Reads the settings that a container was created with from its label. Returns undefined if the container was not
 * created by Conn3x.
 */
export const parseCreationRecord = ({ Config }: InspectedContainer): ContainerSettingsLabel | undefined =>
  decodeCreationRecord(Config.Labels?.[recordLabelKey] ?? "");

/** Decodes the value of the label. Returns undefined if it is empty or invalid. */
export function decodeCreationRecord(label: string): ContainerSettingsLabel | undefined {
  try {
    const record = JSON.parse(Buffer.from(label, "base64url").toString("utf8"));
    return Object.fromEntries(
      recordedSettings.map((name) => [name, knownStrings(record[name])]),
    ) as ContainerSettingsLabel;
  } catch {
    return undefined;
  }
}
