/**
 * @module `conn3x_container`: a container of Podman or Docker, run by the engine or, as a quadlet, by systemd.
 *
 * Faults of its peers that it avoids: created anew on every run because of the image's defaults or an option that cannot be
 * read back (containers/ansible-podman-collections#31, #61); not created anew for a changed option (#383) or a removed variable;
 * the old one is removed before the new one turns out not to start; one that exits at once counts as started; anonymous volumes
 * are left behind with the data; secrets in the engine's arguments; a daemon that is down counts as "no container".
 */

import type { PlainObject } from "../../../values/plain.ts";
import type { SideEffects, StepKind } from "../../framework/kind.ts";
import { nameId } from "../../framework/name-id.ts";
import { textOf } from "../../framework/text/text-file.ts";
import { assignments, guardedByEngine, importByName } from "./engine.ts";
import {
  type ContainerFacts,
  type ContainerSubject,
  containerFacts,
  prerequisites,
  quadletPaths,
} from "./facts.ts";
import { imagesNamed, observeContainer, secretsOf } from "./observe.ts";
import { isOutdated, obstacles, operate, removeContainer } from "./operate.ts";
import { planQuadlet } from "./quadlet.ts";
import { checkContainer, containerSchema, definition } from "./schema.ts";

export const containerKind: StepKind<ContainerFacts, ContainerSubject> = {
  role: "step",
  name: "container",
  type: "conn3x_container",
  example: `step "web" {
  container {
    name        = "web"
    image       = "registry.example.org/shop/web:1.4"
    ports       = ["127.0.0.1:8080:80"]
    volumes     = ["uploads:/srv/uploads"]
    networks    = ["backend"]
    environment = { LOG_LEVEL = "info" }
    restart     = "always"
  }
}`,
  schema: {
    ...containerSchema,
    paths: Object.values(quadletPaths("{name}")).map((pattern) => ({
      pattern,
      occupies: (known) =>
        known("quadlet") === true ? { what: "file", followsLinks: true, whole: {} } : undefined,
    })),
  },
  id: nameId,
  importForm: "NAME or ENGINE/NAME",
  imported: importByName,
  check: checkContainer,
  facts: containerFacts,
  closer: prerequisites,
  isOurs: ({ container, quadlet }) => container !== undefined || quadlet?.unit.content !== undefined,
  observe: observeContainer,
  fingerprint: ({ container, quadlet }) =>
    quadlet ? textOf(quadlet.secrets) : container && assignments(secretsOf(container)).join("\0"),
  plan: planQuadlet,
  besides,
  asFound: [...definition, "running", "secret_environment"],
  exclusive: ({ name }) => `container ${name}`,
  ...guardedByEngine({ noun: "container", obstacles, operate, remove: removeContainer }),
};

function besides(facts: ContainerFacts, want: PlainObject): SideEffects | undefined {
  const outdated = isOutdated(want, facts);
  const pulls =
    (outdated || !facts.container) &&
    typeof want.image === "string" &&
    imagesNamed(facts, want.image).length === 0;
  const text = [
    ...(pulls ? ["pulls the image"] : []),
    ...(outdated ? ["creates the container anew: what it wrote outside of volumes is lost"] : []),
  ];
  return text.length === 0 ? undefined : { text, removes: [] };
}
