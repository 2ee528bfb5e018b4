/** @module Compares the containers of a Compose project with its model. The plan, the refresh and the apply share the result. */

import { isDeepStrictEqual } from "node:util";
import { findImagesByName } from "../container/settings-from-inspect.ts";
import { type ComposeFacts, getLabel, type Model, type ProjectContainer, type Service } from "./facts.ts";

export interface ServiceChange {
  readonly service: string;
  readonly action: "create" | "recreate" | "start" | "scale" | "remove";
  /** The state of the service, which completes the sentence "The service NAME …". */
  readonly reason: string;
}

type Change = readonly [action: ServiceChange["action"], reason: string];

/** Checks whether a service is meant to exit, because another one waits for its completion. */
export const isJob = ({ services }: Model, name: string): boolean =>
  Object.values(services).some(
    (other) => other.depends_on?.[name]?.condition === "service_completed_successfully",
  );

/**
 * Returns the changes that make the containers match a model.
 *
 * @param isTriggered whether to recreate every service
 */
export function listServiceChanges(
  model: Model,
  facts: ComposeFacts,
  isTriggered = false,
): readonly ServiceChange[] {
  const containers = Map.groupBy(facts.containers, (one) => getLabel(one, "service"));

  function findChange(name: string): Change | undefined {
    const service = model.services[name];
    if (service === undefined) return ["remove", "is not an active service of the Compose file"];
    const own = containers.get(name) ?? [];
    const replicas = service.scale ?? service.deploy?.replicas ?? 1;
    if (own.length === 0) return replicas === 0 ? undefined : ["create", "has no container"];
    if (isTriggered || isOutdated(name, own, model, facts))
      return ["recreate", "has an outdated configuration"];
    if (own.some((one) => hasOldImage(one, facts))) return ["recreate", "has an outdated image"];
    if (listSharedServices(service).some((other) => /create/.test(findChange(other)?.[0] ?? "")))
      return ["recreate", "shares a container that is missing or outdated"];
    const state = own.map((one) => findStateChange(one, isJob(model, name))).find(Boolean);
    return (
      state ??
      (own.length === replicas ? undefined : ["scale", `has ${own.length} of ${replicas} containers`])
    );
  }

  return [...new Set([...Object.keys(model.services), ...containers.keys()])].sort().flatMap((service) => {
    const change = findChange(service);
    return change ? [{ service, action: change[0], reason: change[1] }] : [];
  });
}

/** Checks whether a change keeps its service's image and reruns no job. Any change reruns a job, such as a migration. */
export function keepsVersion({ service, action }: ServiceChange, model: Model, facts: ComposeFacts): boolean {
  if (Object.keys(model.services).some((name) => isJob(model, name))) return false;
  const { image, build } = model.services[service] ?? {};
  if (action === "remove" || (!build && image?.includes("@sha256:"))) return true;
  const own = facts.containers.filter((one) => getLabel(one, "service") === service);
  return own.length > 0 && !own.some((one) => hasOldImage(one, facts));
}

function findStateChange({ State }: ProjectContainer, mayExit: boolean): Change | undefined {
  if (State.Status === "running")
    return State.Health?.Status === "unhealthy" ? ["recreate", "is unhealthy"] : undefined;
  if (State.Status === "exited" && mayExit && State.ExitCode === 0) return undefined;
  return /^(?:exited|created|stopped)$/.test(State.Status)
    ? ["start", "is stopped"]
    : ["recreate", `is ${State.Status}`];
}

const hasOldImage = ({ Config, Image }: ProjectContainer, facts: ComposeFacts): boolean =>
  findImagesByName(facts, Config.Image).some(({ Id }) => Id !== Image);

/** Returns the services whose namespaces or volumes a service uses. */
const listSharedServices = ({ network_mode, ipc, pid, volumes_from = [] }: Service): readonly string[] => [
  ...[network_mode, ipc, pid].flatMap((mode) => /^service:(.*)/.exec(mode ?? "")?.[1] ?? []),
  ...volumes_from.flatMap((source) => (source.startsWith("container:") ? [] : source.split(":")[0]!)),
];

function isOutdated(
  name: string,
  containers: readonly ProjectContainer[],
  model: Model,
  { current }: ComposeFacts,
): boolean {
  const before = typeof current === "object" && name in current.services ? current : model;
  if (!isDeepStrictEqual(listUnhashedInputs(before, name), listUnhashedInputs(model, name))) return true;
  const hash = model.hashes.get(name);
  // The label of a service that shares another's container depends on the ID of that container.
  return listSharedServices(model.services[name]!).length > 0
    ? before.hashes.get(name) !== hash
    : containers.some((one) => getLabel(one, "config-hash") !== hash);
}

/** Returns the inputs of a service that Compose's hash omits: its build, and the content of its configs and secrets. */
function listUnhashedInputs(model: Model, name: string): readonly unknown[] {
  const service = model.services[name]!;
  const sources = (["configs", "secrets"] as const).flatMap((type) =>
    (service[type] ?? []).map(({ source }) => model[type]?.[source]),
  );
  const assignments = model.variables.split("\n");
  const values = sources.map((one) =>
    assignments.findLast((line) => line.startsWith(`${one?.environment}=`)),
  );
  return [service.build, sources, values];
}
