/**
 * @module `conn3x_container_volume`: a named volume of Podman or Docker.
 *
 * Faults of its peers that it avoids: a changed label creates the volume anew, and its data is gone; changed options are
 * silently ignored.
 *
 * Reported in ansible/ansible#33534, #50663.
 */

import { script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { string } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { hostResource, onRemoveUnused } from "../../framework/settings.ts";
import { allowReplaceablePaths } from "../container/bind-sources.ts";
import { type EngineSubject, engineSettings } from "../container/engine.ts";
import { driverSettings, type RecreatedFacts, recreatedKind } from "../container/recreated.ts";

const schema = hostResource(
  "A named volume for containers, of Podman or Docker. A change creates it anew, and is an error unless it is unused and empty.",
  {
    ...engineSettings,
    driver: string({ optional: true, describe: "Its driver. Default `local`." }),
    ...driverSettings('{ type = "tmpfs", device = "tmpfs" }'),
    allow_replaceable_paths: allowReplaceablePaths,
    on_remove: onRemoveUnused("the volume is removed with all of its data"),
  },
);

interface Volume {
  readonly Driver: string;
  readonly Options?: PlainObject | null;
  readonly Labels?: PlainObject | null;
}

export const containerVolumeKind: StepKind<RecreatedFacts, EngineSubject> = {
  role: "step",
  name: "container_volume",
  type: "conn3x_container_volume",
  example: `step "uploads" {
  container_volume {
    name   = "uploads"
    labels = { backup = "daily" }
  }
}`,
  keepsUnlessAsked: true,
  dataLoss: { location: "the volume" },
  ...recreatedKind<Volume>({
    noun: "volume",
    schema,
    settingsOf: ({ Driver: driver, Options: options = null, Labels: labels = null }) => ({
      driver,
      options,
      labels,
    }),
    // What cannot be seen to be empty, as with another driver, counts as data.
    objections: (
      engine,
      name,
    ) => script`c3x_where=$(${engine} volume inspect --format '{{.Driver}} {{.Mountpoint}}' ${name}) || exit
c3x_names=$(ls -A -- "\${c3x_where#local }" 2>/dev/null) && [ -z "$c3x_names" ] || echo 'it may hold data'`,
  }),
};
