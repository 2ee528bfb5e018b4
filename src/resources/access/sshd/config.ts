/**
 * @module sshd's configuration as it reads it (sshd_config(5)): the main file with its drop-ins, where the first value counts.
 */

import { groupBy, type PartialValues, type Planned, Unknown } from "../../framework/index.ts";
import { type Option, parseOption, valuesOf } from "../shared/openssh/config-line.ts";
import type { SshdSettings } from "./schema.ts";

export const mainFile = "/etc/ssh/sshd_config";
const dropIns = "/etc/ssh/sshd_config.d/*.conf";

/** The settings that determine a step's file. */
export type DropIn = Pick<Planned<SshdSettings>, "name" | "settings" | "match">;

export const fileOf = ({ name }: DropIn): string => dropIns.replace("*", `00-${name}`);

/** Lines by path. */
export type ConfigFiles = ReadonlyMap<string, readonly string[]>;

const settingsOf = ({ settings }: DropIn): readonly (readonly [name: string, text: string])[] =>
  settings === null || settings instanceof Unknown
    ? []
    : Object.entries(settings).map(([name, text]) => [name, String(text)]);

/** The lines of a step's file; undefined for one without settings, which has no file. */
export function renderConfig(dropIn: DropIn): readonly string[] | undefined {
  const options = settingsOf(dropIn).flatMap(([name, text]) =>
    valuesOf(text).map((value) => `${name} ${value}`),
  );
  if (options.length === 0) return undefined;
  return typeof dropIn.match === "string"
    ? [`Match ${dropIn.match}`, ...options.map((line) => `    ${line}`)]
    : options;
}

export interface LocatedOption extends Option {
  readonly file: string;
  /** From 1. */
  readonly line: number;
}

const optionsIn = (files: ConfigFiles, file: string): readonly LocatedOption[] =>
  (files.get(file) ?? []).flatMap((text, i) => {
    const option = parseOption(text);
    return option ? [{ ...option, file, line: i + 1 }] : [];
  });

function beforeMatch(options: readonly LocatedOption[]): readonly LocatedOption[] {
  const match = options.findIndex(({ keyword }) => keyword === "match");
  return match < 0 ? options : options.slice(0, match);
}

const includesDropIns = ({ keyword, value }: Option): boolean =>
  keyword === "include" && /(^|[\s"]|\/etc\/ssh\/)sshd_config\.d\/\*/.test(value);

/** Without a main file in /etc the distribution's own is in use, which reads the drop-ins (openSUSE). */
export const lacksInclude = (files: ConfigFiles): boolean =>
  files.has(mainFile) && !beforeMatch(optionsIn(files, mainFile)).some(includesDropIns);

export const includeLine = `Include ${dropIns}`;

/** The options that apply to all connections, by keyword, in the order in which sshd reads them. */
export function globalOptions(files: ConfigFiles): ReadonlyMap<string, readonly LocatedOption[]> {
  const included = [...files.keys()]
    .filter((file) => file !== mainFile)
    .sort()
    .flatMap((file) => beforeMatch(optionsIn(files, file)));
  const main = beforeMatch(optionsIn(files, mainFile)).flatMap((option) =>
    includesDropIns(option) ? included : [option],
  );
  return groupBy(files.has(mainFile) ? main : included, ({ keyword }) => keyword);
}

/** The files once the object is applied. */
export function filesWith(files: ConfigFiles, dropIn: DropIn): ConfigFiles {
  const after = new Map(files);
  const lines = renderConfig(dropIn);
  after.delete(fileOf(dropIn));
  if (lines === undefined) return after;
  if (lacksInclude(files)) after.set(mainFile, [includeLine, ...files.get(mainFile)!]);
  return after.set(fileOf(dropIn), lines);
}

/** Keywords whose lines add up. */
const repeatable =
  /^(acceptenv|(allow|deny)(users|groups)|hostcertificate|hostkey|listenaddress|port|subsystem)$/;

/** The lines of other files that come first and give a keyword of this file another value. */
export const overriding = (files: ConfigFiles, file: string): readonly LocatedOption[] =>
  [...globalOptions(files)].flatMap(([keyword, options]) => {
    const own = options.find((option) => option.file === file);
    return own === undefined || repeatable.test(keyword) || own.value === options[0]!.value
      ? []
      : [options[0]!];
  });

export function listeningPorts(files: ConfigFiles): readonly number[] {
  const options = globalOptions(files);
  const ports = options.get("port")?.map(({ value }) => Number.parseInt(value, 10)) ?? [22];
  const ofAddress = ({ value }: Option): readonly number[] => {
    const port = /^(?:\[.*\]|[^:]*):(\d+)(\s|$)/.exec(value)?.[1];
    return port === undefined ? ports : [Number(port)];
  };
  return [...new Set(options.get("listenaddress")?.flatMap(ofAddress) ?? ports)];
}

/** `settings` and `match` as they are in effect, in the object's spelling where that means the same. */
export function readConfig(files: ConfigFiles, dropIn: DropIn): PartialValues<SshdSettings> {
  const file = fileOf(dropIn);
  if (lacksInclude(files)) return { settings: {} };
  const options = optionsIn(files, file);
  const match = options[0]?.keyword === "match" ? options[0].value : null;
  const winners = new Map(overriding(files, file).map((option) => [option.keyword, [option]]));
  const wanted = new Map(settingsOf(dropIn).map((entry) => [entry[0].toLowerCase(), entry]));
  const settings = [...groupBy(options.slice(match === null ? 0 : 1), ({ keyword }) => keyword)].map(
    ([keyword, own]) => {
      const found = (winners.get(keyword) ?? own).map(({ value }) => value).join("\n");
      const [name, text] = wanted.get(keyword) ?? [
        /\w+/.exec(files.get(file)![own[0]!.line - 1]!)![0],
        found,
      ];
      return [name, valuesOf(text).join("\n") === found ? text : found];
    },
  );
  return { match, settings: Object.fromEntries(settings) };
}
