/** @module The oracle, which compares the host after an edit with a fresh one. */
import { isDeepStrictEqual } from "node:util";
import type { Snapshot } from "../oracle/snapshot.ts";
import { type Configuration, expand, type Instance, vendorService } from "./configuration.ts";
import type { EngineName } from "./engines.ts";
import { describeFreshHost, describeObjects, describeService } from "./fresh-host.ts";
import { packageName, type ServiceStatus } from "./services.ts";

/** The verdicts, starting with the worst. */
export const verdicts = [
  "failed apply",
  "wrong host",
  "lost handler",
  "non-empty next plan",
  "refused",
  "needless restart",
  "ok",
] as const;

export type Verdict = (typeof verdicts)[number];

export interface Finding {
  readonly verdict: Verdict;
  readonly detail: string;
}

/** The paths that the probe covers. */
const probedPaths = new RegExp(
  `^/etc/(passwd|group|g?shadow|sub[ug]id)$|^/var/lib/(dpkg|apt)/|^/usr/share/${packageName}`,
);

/** Omits the paths that the probe covers, and replaces the numbers that the host has assigned to groups by their names. */
export function normalizeSnapshot(snapshot: Snapshot): Snapshot {
  const entries = Object.entries(snapshot).filter(([key]) => !probedPaths.test(key));
  const groups = new Map(
    entries.flatMap(([key, id]) => (key.startsWith("group:") ? [[id.trim(), key.slice(6)]] : [])),
  );
  const nameGroup = (id: string) => groups.get(id) ?? id;
  return Object.fromEntries(
    entries.map(([key, value]) => [
      key,
      key.startsWith("group:") ? nameGroup(value.trim()) : value.replace(/(?<=^\d+ \d+:)\d+/, nameGroup),
    ]),
  );
}

/**
 * Compares a snapshot with that of a fresh host.
 * @param history all configurations that were applied to the host, ending with the current one
 */
export function judgeHost(snapshot: Snapshot, history: readonly Configuration[]): readonly Finding[] {
  const expected = describeFreshHost(history.at(-1)!);
  const kept = history
    .flatMap((configuration) => expand(configuration).steps)
    .filter((step) => step.isKept && step.isEnabled)
    .flatMap((step) => Object.keys(describeObjects(step)));
  const actual = normalizeSnapshot(snapshot);
  const show = (value: string | undefined) => (value === undefined ? "absent" : JSON.stringify(value));
  return Object.keys({ ...expected, ...actual })
    .filter((key) => key in expected || !kept.includes(key))
    .filter((key) => actual[key] !== expected[key])
    .map((key) => ({
      verdict: "wrong host",
      detail: `${key} is ${show(actual[key])}, not ${show(expected[key])}`,
    }));
}

/** The circumstances of an edit. */
interface Circumstances {
  readonly engine: EngineName;
  /** The steps whose files the host already had. */
  readonly planted: readonly Instance[];
}

/**
 * Checks that a service runs with the current files, and was left alone if they did not change.
 * @param configurations the configuration before the edit, followed by those that the edit applied
 */
export function judgeService(
  { name, isRunning, loaded, events }: ServiceStatus,
  configurations: readonly Configuration[],
  { engine, planted }: Circumstances = { engine: "embedded", planted: [] },
): readonly Finding[] {
  const states = configurations.map((configuration) => ({
    ...describeService(configuration, name),
    configuration,
  }));
  const transitions = states.slice(1).map((after, index) => ({ before: states[index]!, after }));
  const { isManaged, lines } = states.at(-1)!;
  if (isRunning !== isManaged && (isManaged || name !== vendorService))
    return [{ verdict: "wrong host", detail: `${name} is ${isRunning ? "still" : "not"} running` }];
  if (!isRunning) return [];

  // A removal does not notify if it includes the last step that manages the service.
  const wasReleased =
    name === vendorService && transitions.some(({ before, after }) => before.isManaged && !after.isManaged);
  if (!isDeepStrictEqual(loaded, lines) && !wasReleased) {
    const detail = `${name} has loaded [${loaded.join(", ")}], not [${lines.join(", ")}]`;
    return [{ verdict: "lost handler", detail }];
  }
  if (events.at(-1) === "command" && !wasReleased && transitions.length === 1)
    return [{ verdict: "lost handler", detail: `${name} logged nothing after a command` }];

  const present = Object.assign(
    {},
    ...planted.filter(({ service }) => service === name).map(describeObjects),
  );
  const hasReason = transitions.some(
    ({ before, after }) =>
      !isDeepStrictEqual({ ...before.inputs, ...present }, after.inputs) ||
      losesCommand(name, before.configuration, after.configuration) ||
      hasNewNotify(name, before.configuration, after.configuration, engine),
  );
  // An external engine deletes its handlers before the steps, so any failure leaves them pending.
  const mayBePending = engine !== "embedded" && transitions.length > 1;
  if (events.length === 0 || events.includes("command") || hasReason || mayBePending) return [];
  return [{ verdict: "needless restart", detail: `${name} logged ${events.join(", ")}` }];
}

/** Checks whether a command that notifies the service is removed or disabled. */
function losesCommand(service: string, before: Configuration, after: Configuration): boolean {
  const listCommands = (configuration: Configuration) =>
    new Set(
      expand(configuration)
        .steps.filter((step) => step.kind === "command" && step.service === service && step.isEnabled)
        .map(({ object }) => object),
    );
  return !listCommands(before).isSubsetOf(listCommands(after));
}

/**
 * Checks whether a handler of the service is new, or an applied step newly notifies it. Only the embedded engine lets a
 * handler take over from an equal one, and the harness writes `moved` blocks only for plain OpenTofu.
 */
function hasNewNotify(
  service: string,
  before: Configuration,
  after: Configuration,
  engine: EngineName,
): boolean {
  const old = expand(before);
  const now = expand(after);
  const isNew = (id: string) => !old.handlers.some((handler) => handler.id === id);
  const isRenamed = (id: string) =>
    now.handlers.some((one) => one.id === id && !old.handlers.some(({ address }) => address === one.address));
  return now.steps.some((step) => {
    if (step.service !== service || step.target === undefined) return false;
    const { id } = step.target;
    if (engine === "tofu" && isRenamed(id)) return true;
    const previous = old.steps.find(({ object }) => object === step.object);
    if (previous === undefined) return isNew(id);
    if (previous.notify !== step.notify) return true;
    return previous.target?.id !== id && (engine !== "embedded" || !isNew(id));
  });
}

/** Finds the error `handler-not-run` by its summary, because plain OpenTofu shows no codes. */
export const isRefused = (output: string): boolean =>
  /Error: Cannot (?:restart|reload) service \S+ after a removal/.test(output);
