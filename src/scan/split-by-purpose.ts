/**
 * @module Divides the steps of hosts with different purposes into a shared circuit and one circuit for each purpose. The
 * shared circuit runs first, so it gets only the steps that do not depend on a single purpose.
 */

import { UniqueNames } from "../values/unique-names.ts";
import { type Capture, type CapturedStep, compareSteps, getMergeKey } from "./capture.ts";
import { toIdentifier } from "./names.ts";

/** The hosts of a circuit, each with the steps that it has there. */
export interface CapturedCircuit {
  readonly name: string;
  readonly captures: readonly Capture[];
}

/** Returns the shared circuit, followed by those of the purposes. The result is undefined if the hosts are similar. */
export function splitByPurpose(captures: readonly Capture[]): readonly CapturedCircuit[] | undefined {
  const purposes = groupByServices(captures);
  if (purposes.filter(({ services }) => services.length > 0).length < 2) return undefined;
  const uses = Map.groupBy(
    purposes.flatMap(({ hosts }) => [...new Set(hosts.flatMap(({ steps }) => steps.flatMap(listKeys)))]),
    (key) => key,
  );
  const isShared = (key: string): boolean => uses.get(key)!.length > 1;
  const divided = new Set(
    captures.flatMap(({ steps }) => steps.filter((step) => !isShared(getStepKey(step))).map(getCluster)),
  );
  const select = (step: CapturedStep, wantsShared: boolean): readonly CapturedStep[] => {
    const [setting, items] = getList(step);
    if (step.kind !== "package" || items.length === 0) {
      if (divided.has(getCluster(step))) return wantsShared ? [] : [step];
      if (items.length === 0) return wantsShared ? [step] : [];
    }
    const own = items.filter((item) => isShared(`${step.kind} ${item}`) === wantsShared);
    if (step.kind === "user" && wantsShared)
      return [{ ...step, settings: { ...step.settings, ...(own.length > 0 ? { groups: own } : noGroups) } }];
    // A purpose adds the memberships in its own groups to a shared account.
    const others = step.kind === "user" ? { name: step.settings.name, append: true } : step.settings;
    return own.length === 0 ? [] : [{ ...step, settings: { ...others, [setting]: own } }];
  };
  const narrow = (hosts: readonly Capture[], wantsShared: boolean) =>
    hosts.map((one) => ({ ...one, steps: one.steps.flatMap((step) => select(step, wantsShared)) }));
  const names = new UniqueNames(["shared", "main"]);
  return [
    { name: "shared", captures: narrow(captures, true) },
    ...purposes
      .map(({ services, hosts }) => ({
        name: names.take(toIdentifier(services[0] ?? hosts[0]!.host)),
        captures: narrow(hosts, false),
      }))
      .filter((circuit) => circuit.captures.some(({ steps }) => steps.length > 0)),
  ];
}

const noGroups = { groups: undefined, append: undefined };

/** Returns the services that a host enables, starting with its own applications. */
const listServices = ({ steps }: Capture): readonly string[] =>
  steps
    .filter(({ settings }) => settings.enabled === true)
    .sort(
      (a, b) =>
        Number(b.section.phase === "custom") - Number(a.section.phase === "custom") || compareSteps(a, b),
    )
    .map(({ settings }) => String(settings.name).replace(/@.*|\.\w+$/, ""));

/** Groups the hosts that have at least half of their services in common. Services that all hosts run do not count. */
function groupByServices(captures: readonly Capture[]) {
  const all = captures.map(listServices);
  const purposes: { readonly services: readonly string[]; readonly hosts: Capture[] }[] = [];
  for (const [index, capture] of captures.entries()) {
    const services = [...new Set(all[index])].filter((name) => !all.every((some) => some.includes(name)));
    const similar = purposes.find(
      (other) =>
        2 * services.filter((name) => other.services.includes(name)).length >=
        new Set([...services, ...other.services]).size,
    );
    if (similar === undefined) purposes.push({ services, hosts: [capture] });
    else similar.hosts.push(capture);
  }
  return purposes;
}

/** Returns the name and the items of the setting that can be divided between circuits. */
function getList({ kind, settings }: CapturedStep): readonly [setting: string, items: readonly string[]] {
  const setting = kind === "package" ? "names" : "groups";
  return [setting, (settings[setting] as readonly string[] | undefined) ?? []];
}

/** An object with another owner is not the same one, because a purpose may create that owner. */
const getStepKey = (step: CapturedStep): string =>
  JSON.stringify([getMergeKey(step), step.settings.owner, step.settings.group]);

const listKeys = (step: CapturedStep): readonly string[] => [
  getStepKey(step),
  ...getList(step)[1].map((item) => `${step.kind} ${item}`),
];

/** Identifies the steps that must stay in one circuit: those of a service, of the firewall, or of one path. */
function getCluster(step: CapturedStep): string {
  const { section, settings, kind } = step;
  if (section.service !== undefined) return `service ${section.service}`;
  if (section.phase.startsWith("firewall")) return "firewall";
  return kind === "authorized_key" ? getStepKey(step) : String(settings.path ?? getStepKey(step));
}
