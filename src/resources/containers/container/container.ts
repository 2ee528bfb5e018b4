/**
 * @module Defines `conn3x_container`, which manages a Podman or Docker container. The container is run either directly
 * by the engine or by systemd as a quadlet.
 *
 * It avoids these bugs of similar tools:
 * - The container is recreated on every run because of image defaults or an option that cannot be read back
 *   (containers/ansible-podman-collections#31, #61).
 * - The container is not recreated when an option changes (#383) or a variable is removed.
 * - The old container is removed even though the new one fails to start.
 * - A container that exits immediately is reported as started.
 * - Anonymous volumes and their data are not carried over to the new container.
 * - Secrets appear in the engine's command-line arguments.
 * - A stopped daemon is mistaken for a missing container.
 */

import {
  claimWholeFile,
  type Diagnostic,
  defineStep,
  excerpt,
  exposureError,
  getFileText,
  type Planned,
  type PreconditionRequest,
} from "../../framework/index.ts";
import { listAnonymousPaths, warnOfAnonymousVolumes } from "./anonymous-volumes.ts";
import { claimContainer, reachContainers } from "./claims.ts";
import { engineObjectId, engineObjectImport, formatAssignments, reportEngineFailure } from "./engine.ts";
import { type ContainerFacts, containerFacts, prerequisiteQuery, quadletPaths } from "./facts.ts";
import { listNamedVolumes } from "./image-port-volume-syntax.ts";
import { hasAutomaticPort } from "./networks.ts";
import {
  applyContainer,
  checkPrerequisites,
  isOutdated,
  planNetworkChanges,
  pullImage,
  removeContainer,
} from "./operations.ts";
import { planQuadlet } from "./quadlet.ts";
import {
  type ContainerSettings,
  checkMultilineSecrets,
  containerSettings,
  validateContainer,
} from "./schema.ts";
import { findImagesByName, readContainer, readSecretEnvironment } from "./settings-from-inspect.ts";
import { parseCreationRecord } from "./settings-label.ts";

export const containerKind = defineStep({
  name: "container",
  inImage: "refuse",
  description:
    "Manages a Podman or Docker container. Changing any setting other than `running` and `networks` recreates the container with the same volumes. If the new container fails to start, the previous one is restored, unless `quadlet` is set. The import ID is `[ENGINE/]NAME`.",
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
  settings: containerSettings,
  validate: validateContainer,
  occupies: {
    id: engineObjectId,
    paths: Object.values(quadletPaths("{name}")),
    lock: ({ settings }) => `container ${settings.name}`,
    reach: reachContainers,
    claims: ({ settings }) => [
      ...claimContainer(settings),
      ...(settings.quadlet === true ? Object.values(quadletPaths(settings.name)) : []).flatMap((path) =>
        claimWholeFile(path, "container", { setting: "name" }),
      ),
    ],
  },
  read: {
    query: containerFacts,
    followUp: prerequisiteQuery,
    exists: ({ facts: { container, quadlet } }) =>
      container !== undefined || quadlet?.unit.content !== undefined,
    values: readContainer,
    secret: ({ facts: { container, quadlet } }) => ({
      fingerprint: quadlet
        ? getFileText(quadlet.secrets)
        : container && formatAssignments(readSecretEnvironment(container)).join("\0"),
    }),
    differences: {
      broken_connections: ({ found: { broken_connections: names } }) =>
        typeof names === "string"
          ? [{ text: `The connection to ${excerpt(names)} lacks an alias or refers to a removed network.` }]
          : [],
    },
    warnings: ({ settings, facts }) => warnOfAnonymousVolumes(settings, facts),
    onFailure: reportEngineFailure("container"),
  },
  preconditions: (request) => [...(checkPrerequisites(request) ?? []), ...checkSensitiveEnvironment(request)],
  publicSettings: {
    names: ["command", "options", "labels"],
    place: "the process list",
    advice: 'Use "secret_environment", or mount the secret as a file.',
  },
  plan: {
    modify(request) {
      request.diff.setNew("broken_connections", null);
      planQuadlet(request);
    },
    // The refresh has already checked an existing quadlet with its previous image.
    check: ({ planned, prior, facts }) =>
      prior?.quadlet === true && prior.image === planned.image ? [] : warnOfAnonymousVolumes(planned, facts),
    sideEffects: ({ planned, facts, prior }) => describeSideEffects(planned, facts, prior !== undefined),
  },
  apply: applyContainer,
  delete: removeContainer,
  execution: {
    // An earlier step may build the image or log in to the registry.
    prefetch: ({ desired, facts, followsChanges }) => (followsChanges ? [] : pullImage(desired, facts)),
  },
  import: engineObjectImport,
});

function describeSideEffects(planned: Planned<ContainerSettings>, facts: ContainerFacts, isUpdate: boolean) {
  const outdated = isOutdated(planned, facts);
  const pulls =
    (outdated || !facts.container) &&
    typeof planned.image === "string" &&
    findImagesByName(facts, planned.image).length === 0;
  const newVolumes = listNamedVolumes(planned.volumes).filter(
    (name) => facts.prerequisites?.includes(`volume ${name}`) === false,
  );
  const kept = facts.quadlet && listAnonymousPaths(facts).length > 0 ? "named volumes" : "volumes";
  const { connect, disconnect, reconnect } = planNetworkChanges(planned, facts);
  const connections = [
    ...connect.map((name) => `connects the container to the network ${name}`),
    ...reconnect.map((name) => `reconnects the container to the network ${name}`),
    ...disconnect.map((name) => `disconnects the container from the network ${name}`),
  ];
  const { container } = facts;
  if (
    connections.length > 0 &&
    container?.State.Status === "running" &&
    hasAutomaticPort(parseCreationRecord(container))
  )
    connections.push("may change the automatically assigned host ports");
  const text = [
    ...(pulls ? ["pulls the image"] : []),
    ...newVolumes.map((name) => `creates the volume ${name} unless an earlier step does`),
    ...(outdated ? [`recreates the container, which discards any data outside its ${kept}`] : []),
    // A replacement is planned as a create, while the old container still exists.
    ...(isUpdate && !outdated ? connections : []),
  ];
  return { text, keepsVersions: !pulls };
}

/** The file that passes sensitive variables cannot hold every value, and the alternative is the process list. */
function checkSensitiveEnvironment({
  planned,
  facts,
  isSensitive,
}: PreconditionRequest<ContainerSettings, ContainerFacts>): readonly Diagnostic[] {
  const problem = isSensitive("environment") ? checkMultilineSecrets(planned.environment) : undefined;
  if (problem === undefined || (facts.container && !isOutdated(planned, facts))) return [];
  const secret = { setting: "environment", declared: "sensitive", hasPrivateKey: false } as const;
  return [exposureError(secret, "the process list", `A sensitive "environment" ${problem}.`)];
}
