/**
 * @module Stores the settings that a container was created with in one of its labels.
 *
 * The output of `inspect` mixes the settings with defaults from the engine, the image and `containers.conf`, and the
 * mix varies between versions. Other tools try to separate them, and recreate containers on every run when they guess
 * wrong. The recorded settings cannot change during the lifetime of a container, so the label stays accurate. It does
 * not contain the values of environment variables.
 */

import { type Desired, knownEntries, knownStrings } from "../../framework/index.ts";
import type { InspectedContainer } from "./facts.ts";
import type { ContainerSettings } from "./schema.ts";

const recordLabelKey = "conn3x.created-from";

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
 * The settings that a container was created with, each as a list. A map is represented by its keys, and `user` by at
 * most one element.
 */
export type ContainerSettingsLabel = Readonly<Record<(typeof recordedSettings)[number], readonly string[]>>;

/**
 * Distinguishes `user = ""` from an unset `user`. The two are recorded differently in the container's label, and
 * changing the label would needlessly restart a quadlet container.
 */
export type ExplicitUserSettingFlag = { readonly isUserSet: boolean };

/** The settings of a container that is being created. */
export type ContainerSpec = Desired<ContainerSettings> & ExplicitUserSettingFlag;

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
export function parseCreationRecord({ Config }: InspectedContainer): ContainerSettingsLabel | undefined {
  try {
    const record = JSON.parse(
      Buffer.from(Config.Labels?.[recordLabelKey] ?? "", "base64url").toString("utf8"),
    );
    return Object.fromEntries(
      recordedSettings.map((name) => [name, knownStrings(record[name])]),
    ) as ContainerSettingsLabel;
  } catch {
    return undefined;
  }
}
