/**
 * @module Defines `conn3x_compose`, which manages a Compose project on Docker or Podman.
 *
 * It avoids these problems of Compose and similar tools:
 * - A service with `env_file` is reported as outdated on every run (docker/compose#14001).
 * - A changed config or secret does not reach the container (docker/compose#11900).
 * - Changing a service also recreates the services that depend on it.
 * - A container that exits immediately is reported as started.
 * - A failed update leaves the application down.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type ApplyRequest,
  claimWholeFile,
  createStringMasker,
  defineStep,
  describeEach,
  errorAt,
  getFileText,
  hasAnyChange,
  knownEntries,
  listRevertedDrift,
  listSecretEncodings,
  type Operation,
  type Plain,
  type Planned,
  type Problems,
  redactPrivateText,
  type Stored,
  truncateDriftList,
} from "../../framework/index.ts";
import { reportEngineFailure } from "../container/engine.ts";
import { type ComposeFacts, composeFacts, modelQuery } from "./facts.ts";
import { bringUp, removeProject, writeProject } from "./operations.ts";
import { getProjectPaths, getSecretLines, hasVariables, isManaged, renderProject } from "./project-files.ts";
import { warnOfExposedPorts } from "./published-ports.ts";
import { type ComposeSettings, composeSettings } from "./schema.ts";
import { keepsVersion, listServiceChanges } from "./service-changes.ts";

export const composeKind = defineStep({
  name: "compose",
  inImage: "refuse",
  description:
    "Manages a Compose project on Docker or Podman. The plan names the services that will be created, recreated, started or removed, and the other services keep running. A missing, stopped or unhealthy container is drift. The step waits for the health checks, and restores the previous files and services if an update fails. Removing the step deletes the containers, the networks and the two files. Volumes, images and other files are kept.",
  example: `step "shop" {
  compose {
    name        = "shop"
    directory   = "/srv/shop"
    environment = { VERSION = "1.4" }
    content     = <<-EOT
      services:
        web:
          image: registry.example.org/shop/web:$VERSION
          restart: unless-stopped
          ports: ["127.0.0.1:8080:80"]
    EOT
  }
}`,
  settings: composeSettings,
  occupies: {
    id: {
      from: ["name", "directory"],
      format: ({ settings }) => `${settings.name} in ${settings.directory}`,
      // The containers belong to the name, wherever the files are.
      canonical: ({ settings, facts }) => `${facts.engine}/${settings.name}`,
    },
    paths: Object.values(getProjectPaths("{directory}")),
    lock: ({ settings }) => `compose ${settings.name}`,
    claims: ({ settings: { name, directory, environment, secret_intact } }) => {
      const paths = getProjectPaths(directory);
      const hasOwnVariables = knownEntries(environment).length > 0 || secret_intact === true;
      return [paths.content, ...(hasOwnVariables ? [paths.variables] : [])].flatMap((path) =>
        claimWholeFile(path, `compose ${name}`, { setting: "directory" }),
      );
    },
  },
  read: {
    query: composeFacts,
    followUp: modelQuery,
    exists: ({ facts }) => facts.files.content.content !== undefined || facts.containers.length > 0,
    values: ({ settings, facts }) => ({
      engine: facts.engine,
      content: redactPrivateText(facts.files.content, settings.content) ?? getFileText(facts.files.content),
      differing: truncateDriftList(listDifferences(settings, facts)),
    }),
    differences: {
      differing: ({ found }) =>
        describeEach(found.differing, (text) => text, "The project differs from its Compose file."),
    },
    warnings: ({ facts }) => warnOfExposedPorts(facts.current, facts),
    secret: ({ facts }) => ({ fingerprint: getSecretLines(getFileText(facts.files.variables)) }),
    onFailure: reportEngineFailure("project"),
  },
  preconditions: ({ planned, facts }) => checkModel(planned, facts),
  plan: {
    modify({ diff }) {
      if (hasAnyChange(diff, ["content", "environment", "triggers"]) || !diff.isIgnored("content"))
        diff.setNew("differing", []);
    },
    // The refresh has already checked the files of an existing step.
    check: ({ prior, facts }) =>
      warnOfExposedPorts(facts.planned ?? (prior ? undefined : facts.current), facts),
    sideEffects: ({ planned, prior, facts }) => describeChanges(planned, prior, facts),
  },
  apply: applyProject,
  delete: ({ prior, facts }) => removeProject(prior, facts),
  display: { details: ({ before, after }) => listRevertedDrift(before.differing, after.differing) },
});

/** Compose's error message is not included, because it could quote a secret that a refresh cannot mask. */
function listDifferences({ environment }: Stored<ComposeSettings>, facts: ComposeFacts): readonly string[] {
  const { current, files, uid } = facts;
  const { file } = files.variables;
  const isExposed = file && uid && (file.mode !== 0o600 || String(file.uid) !== uid);
  const changes = typeof current === "object" ? listServiceChanges(current, facts) : [];
  return [
    ...(hasVariables(getFileText(files.variables), environment) ? [] : ["The variables in .env differ."]),
    ...(isExposed && isManaged(getFileText(files.variables)) ? ["The owner or mode of .env differs."] : []),
    ...(typeof current === "string" ? ["Compose rejects the files."] : []),
    ...changes.map(({ service, reason }) => `The service ${service} ${reason}.`),
  ];
}

function checkModel(planned: Planned<ComposeSettings>, facts: ComposeFacts): Problems {
  const model = facts.planned ?? facts.current;
  if (typeof model !== "string" || renderProject(planned, facts.files) === undefined) return [];
  const masker = createStringMasker("(sensitive)", 1);
  for (const [, value] of knownEntries(planned.secret_environment))
    listSecretEncodings(value).forEach(masker.add);
  return [
    errorAt(
      "content",
      "invalid-compose-file",
      "Invalid Compose file",
      `Compose rejects the project: ${masker.hide(model)}`,
    ),
  ];
}

const isTriggered = (triggers: Plain, prior: Stored<ComposeSettings> | undefined): boolean =>
  prior !== undefined && !isDeepStrictEqual(prior.triggers, triggers);

function describeChanges(
  planned: Planned<ComposeSettings>,
  prior: Stored<ComposeSettings> | undefined,
  facts: ComposeFacts,
) {
  const texts = renderProject(planned, facts.files);
  const model = facts.planned ?? facts.current;
  if (texts === undefined || typeof model !== "object")
    return { text: ["recreates the services that change, which are known after apply"] };
  const found = getFileText(facts.files.variables);
  const changes = listServiceChanges(model, facts, isTriggered(planned.triggers, prior));
  const text = [
    ...(found !== "" && !isManaged(found) && isManaged(texts.variables)
      ? ["deletes the variables in the existing .env"]
      : []),
    ...changes.map(({ action, service }) => `${action}s the service ${service}`),
  ];
  return { text, keepsVersions: changes.every((change) => keepsVersion(change, model, facts)) };
}

function applyProject({
  desired,
  prior,
  facts,
  isSensitive,
}: ApplyRequest<ComposeSettings, ComposeFacts>): readonly Operation[] {
  const model = facts.planned ?? facts.current;
  const writes = writeProject(desired, renderProject(desired, facts.files)!, facts, isSensitive("content"));
  if (typeof model !== "object") return writes;
  const changes = listServiceChanges(model, facts, isTriggered(desired.triggers, prior));
  return changes.length === 0 ? writes : [...writes, bringUp(desired, model, changes, facts)];
}
