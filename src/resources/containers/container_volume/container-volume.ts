/**
 * @module `conn3x_container_volume`: a named volume of Podman or Docker.
 *
 * Faults of its peers that it avoids: a changed label creates the volume anew, and its data is gone; changed options are
 * silently ignored.
 *
 * Reported in ansible/ansible#33534, #50663.
 */

import { defineStep, onRemoveKeepByDefault, script, string } from "../../framework/index.ts";
import { engineSettings } from "../container/engine.ts";
import { driverSettings, recreatedHooks } from "../container/recreated.ts";
import { allowReplaceablePaths } from "../container/schema.ts";

const volumeSettings = {
  ...engineSettings,
  driver: string({ optional: true, description: "The volume driver. Defaults to `local`." }),
  ...driverSettings('{ type = "tmpfs", device = "tmpfs" }'),
  allow_replaceable_paths: allowReplaceablePaths,
  on_remove: onRemoveKeepByDefault("the volume and all of its data are deleted"),
};

interface Volume {
  readonly Driver: string;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

export const containerVolumeKind = defineStep({
  name: "container_volume",
  description:
    "A named Podman or Docker volume. Changing a setting recreates the volume, which is an error unless the volume is empty and no container uses it.",
  example: `step "uploads" {
  container_volume {
    name   = "uploads"
    labels = { backup = "daily" }
  }
}`,
  ...recreatedHooks({
    noun: "volume",
    settings: volumeSettings,
    parse: ({ Driver: driver, Options: options = null, Labels: labels = null }: Volume) => ({
      driver,
      options,
      labels,
    }),
    flags: ({ desired: { driver } }) => (driver === null ? [] : [`--driver=${driver}`]),
    // What cannot be seen to be empty, as with another driver, counts as data.
    objections: (
      engine,
      name,
    ) => script`c3x_where=$(${engine} volume inspect --format '{{.Driver}} {{.Mountpoint}}' ${name}) || exit
c3x_names=$(ls -A -- "\${c3x_where#local }" 2>/dev/null) && [ -z "$c3x_names" ] || echo 'it may contain data'`,
  }),
  removal: { keepsByDefault: true, dataLoss: { location: "the volume" } },
});
