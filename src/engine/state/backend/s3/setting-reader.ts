/** @module Reads the settings of the `s3` backend by path, such as `endpoints.s3`, with their environment variables. */
import { homedir } from "node:os";
import { asObject } from "../../../../values/json/json-tree.ts";
import type { BackendSettingValues } from "../settings.ts";

/** The methods that return a value return undefined if the setting is unset or empty. */
export interface SettingReader {
  readonly environment: NodeJS.ProcessEnv;
  isSet(path: string): boolean;
  /** Returns a string setting, or the first of the environment variables that is not empty. */
  text(path: string, ...variables: readonly string[]): string | undefined;
  flag(path: string): boolean | undefined;
  /** Returns a whole number of at least 0, and reports any other number. */
  count(path: string): number | undefined;
  names(path: string): readonly string[] | undefined;
  tags(path: string): Readonly<Record<string, string>> | undefined;
  /** Reports an error if both settings are set. */
  rejectBoth(first: string, second: string): void;
  /** Reports an invalid setting. The detail must not quote a value that may be secret. */
  reject(detail: string): undefined;
}

export function createSettingReader(
  settings: BackendSettingValues,
  environment: NodeJS.ProcessEnv,
  reportInvalid: (detail: string) => void,
): SettingReader {
  const get = (path: string): unknown =>
    path.split(".").reduce<unknown>((parent, name) => asObject(parent)[name], settings) ?? undefined;
  const isSet = (path: string): boolean => get(path) !== undefined && get(path) !== "";
  const reject = (detail: string): undefined => void reportInvalid(detail);
  return {
    environment,
    isSet,
    text: (path, ...variables) =>
      isSet(path) ? String(get(path)) : variables.map((name) => environment[name]).find(Boolean),
    flag: (path) => (isSet(path) ? get(path) === true : undefined),
    count(path) {
      const value = get(path);
      if (value === undefined || (Number.isSafeInteger(value) && Number(value) >= 0)) return value as number;
      return reject(`"${path}" must be a whole number of at least 0.`);
    },
    names(path) {
      const names = [get(path) ?? []].flat().flatMap((name) => (name ? String(name) : []));
      return names.length === 0 ? undefined : names;
    },
    tags(path) {
      const entries = Object.entries(asObject(get(path))).map(([name, value]) => [name, String(value ?? "")]);
      return entries.length === 0 ? undefined : Object.fromEntries(entries);
    },
    rejectBoth(first, second) {
      if (isSet(first) && isSet(second)) reject(`Only one of "${first}" and "${second}" can be set.`);
    },
    reject,
  };
}

/** Expands a leading `~` and environment variables in the path of a file, as OpenTofu does for these settings. */
export const expandPath = (path: string, environment: NodeJS.ProcessEnv): string =>
  path
    .replace(/\$(?:(\w+)|\{(\w+)\})/g, (_, bare, braced) => environment[bare ?? braced] ?? "")
    .replace(/^~(?=\/|$)/, () => environment.HOME || homedir());
