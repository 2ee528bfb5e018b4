/** @module Compares a host with its state under the embedded engine. */
import type { Observation } from "./scenario.ts";

/** The contents of this directory include timestamps, so only its existence is compared. */
const savedVersions = "/var/lib/conn3x-restore/";

/** An external engine keeps a removed handler here until it has run. The embedded engine keeps it in the state. */
const pendingFinalRuns = "/var/lib/conn3x-final-runs";

const show = (value: string | undefined): string => (value === undefined ? "absent" : JSON.stringify(value));

/** Describes each difference. Additional starts and reloads are tolerated, and a start can stand in for a reload. */
export function compareHosts(
  expected: Observation,
  actual: Observation,
  hasFailed: boolean,
): readonly string[] {
  const listKeys = (part: "files" | "loaded") =>
    Object.keys({ ...expected[part], ...actual[part] }).filter(
      (key) => expected[part][key] !== actual[part][key],
    );
  const isMerelyNewer = (name: string) =>
    name in expected.loaded && name in actual.loaded && actual.loaded[name] === actual.current[name];
  const hasEvent = (event: string) =>
    actual.events.includes(event) || actual.events.includes(event.replace(/ reload$/, " start"));
  return [
    ...listKeys("files")
      .filter((key) => !key.startsWith(savedVersions))
      .filter((key) => !(hasFailed && key.startsWith(pendingFinalRuns)))
      .map((key) => `${key} is ${show(actual.files[key])}, not ${show(expected.files[key])}`),
    ...listKeys("loaded")
      .filter((name) => !isMerelyNewer(name))
      .map((name) => `${name} has loaded ${show(actual.loaded[name])}, not ${show(expected.loaded[name])}`),
    ...expected.events
      .filter((event) => !event.includes("failed") && !hasEvent(event))
      .map((event) => `"${event}" is missing`),
  ];
}
