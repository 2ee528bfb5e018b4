/**
 * @module Defines `conn3x_container_volume`, which manages a named Podman or Docker volume.
 *
 * It avoids these bugs of similar tools (ansible/ansible#33534, #50663):
 * - Changing a label recreates the volume and destroys its data.
 * - Changed options are silently ignored.
 */

import { defineStep, onRemoveKeepByDefault, script, string } from "../../framework/index.ts";
import { engineSettings, parseListOutput } from "../container/engine.ts";
import { driverOptionsRole } from "../container/host-paths.ts";
import {
  defineRecreatableHooks,
  describeUser,
  driverSettings,
} from "../container/network-and-volume-hooks.ts";

const { options: driverOptions, labels: volumeLabels } = driverSettings(
  '{ type = "tmpfs", device = "tmpfs" }',
);

const volumeSettings = {
  ...engineSettings,
  driver: string({ optional: true, description: "The volume driver. Defaults to `local`." }),
  options: { ...driverOptions, hostPath: driverOptionsRole },
  labels: volumeLabels,
  on_remove: onRemoveKeepByDefault("the volume and all of its data are deleted"),
};

interface InspectedVolume {
  readonly Driver: string;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

/** Precedes the name of a container in the output of `queryUsers`. */
const userPrefix = "container:";

export const containerVolumeKind = defineStep({
  name: "container_volume",
  inImage: "refuse",
  description:
    "Manages a named Podman or Docker volume. Changing a setting recreates the volume. The change fails if the volume contains data or a container is using it.",
  example: `step "uploads" {
  container_volume {
    name   = "uploads"
    labels = { backup = "daily" }
  }
}`,
  ...defineRecreatableHooks({
    noun: "volume",
    settings: volumeSettings,
    parse: ({ Driver: driver, Options: options = null, Labels: labels = null }: InspectedVolume) => ({
      driver,
      options,
      labels,
    }),
    implicit: { driver: "local" },
    flags: ({ desired: { driver } }) => (driver === null ? [] : [`--driver=${driver}`]),
    // Only an empty volume may be recreated. If its files cannot be listed, for example with a non-local driver, assume
    // that it contains data.
    queryUsers: (engine, name, mayDelete) =>
      mayDelete
        ? script`${engine} ps -a --filter ${`volume=${name}`} --format ${`${userPrefix}{{.Names}}`} || exit
c3x_where=$(${engine} volume inspect --format '{{.Driver}} {{.Mountpoint}}' ${name}) || exit
c3x_names=$(ls -A -- "\${c3x_where#local }" 2>/dev/null) && [ -z "$c3x_names" ] || echo 'it may contain data'`
        : undefined,
    parseUsers(response) {
      const found = parseListOutput(response);
      const users = found.flatMap((line) =>
        line.startsWith(userPrefix) ? [line.slice(userPrefix.length)] : [],
      );
      const others = found.filter((line) => !line.startsWith(userPrefix));
      return { users, removalBlockers: [...users.map(describeUser), ...others] };
    },
  }),
  removal: { forecast: true, dataLoss: { location: "the volume" } },
});
