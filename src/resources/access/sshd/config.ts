/**
 * @module Models how sshd reads its main configuration file and its drop-ins. The first value of a keyword wins
 * (sshd_config(5)).
 */

import { type PartialValues, type Planned, Unknown } from "../../framework/index.ts";
import { type OpensshOption, parseOption, splitOptionValues } from "../shared/openssh/config-line.ts";
import type { SshdSettings } from "./schema.ts";

export const mainFile = "/etc/ssh/sshd_config";
const dropInPattern = "/etc/ssh/sshd_config.d/*.conf";

/** The settings that determine the path and content of a step's drop-in file. */
export type SshdDropInSettings = Pick<Planned<SshdSettings>, "name" | "settings" | "match">;

export const getDropInPath = ({ name }: SshdDropInSettings): string =>
  dropInPattern.replace("*", `00-${name}`);

/** The lines of each sshd configuration file, keyed by the file's path. */
export type SshdConfigLinesByPath = ReadonlyMap<string, readonly string[]>;

const listSettings = ({
  settings,
}: SshdDropInSettings): readonly (readonly [name: string, text: string])[] =>
  settings === null || settings instanceof Unknown
    ? []
    : Object.entries(settings).map(([name, text]) => [name, String(text)]);

/**
 * Renders the lines of a step's drop-in file. Returns undefined if there are no settings, in which case the file must
 * not exist.
 */
export function renderConfig(dropIn: SshdDropInSettings): readonly string[] | undefined {
  const options = listSettings(dropIn).flatMap(([name, text]) =>
    splitOptionValues(text).map((value) => `${name} ${value}`),
  );
  if (options.length === 0) return undefined;
  return typeof dropIn.match === "string"
    ? [`Match ${dropIn.match}`, ...options.map((line) => `    ${line}`)]
    : options;
}

export interface SshdOptionWithLocation extends OpensshOption {
  readonly file: string;
  /** The line number of the option, starting at 1. */
  readonly line: number;
}

const parseFileOptions = (files: SshdConfigLinesByPath, file: string): readonly SshdOptionWithLocation[] =>
  (files.get(file) ?? []).flatMap((text, i) => {
    const option = parseOption(text);
    return option ? [{ ...option, file, line: i + 1 }] : [];
  });

/** Returns the options of a file that apply to all connections. */
export function takeUntilMatchBlock<O extends OpensshOption>(options: readonly O[]): readonly O[] {
  const match = options.findIndex(({ keyword }) => keyword === "match");
  return match < 0 ? options : options.slice(0, match);
}

/** Checks whether an option is the `Include` line for the drop-in directory. */
export const includesDropIns = ({ keyword, value }: OpensshOption): boolean =>
  keyword === "include" && /(^|[\s"]|\/etc\/ssh\/)sshd_config\.d\/\*/.test(value);

/**
 * Checks whether `sshd_config` lacks an `Include` line for the drop-in directory. Returns false if /etc has no
 * `sshd_config`, as on openSUSE, because the distribution's default file has that line.
 */
export const lacksInclude = (files: SshdConfigLinesByPath): boolean =>
  files.has(mainFile) && !takeUntilMatchBlock(parseFileOptions(files, mainFile)).some(includesDropIns);

export const includeLine = `Include ${dropInPattern}`;

/** Returns the options that apply to all connections, grouped by keyword, in the order in which sshd reads them. */
export function collectGlobalOptions(
  files: SshdConfigLinesByPath,
): ReadonlyMap<string, readonly SshdOptionWithLocation[]> {
  const included = [...files.keys()]
    .filter((file) => file !== mainFile)
    .sort()
    .flatMap((file) => takeUntilMatchBlock(parseFileOptions(files, file)));
  const main = takeUntilMatchBlock(parseFileOptions(files, mainFile)).flatMap((option) =>
    includesDropIns(option) ? included : [option],
  );
  return Map.groupBy(files.has(mainFile) ? main : included, ({ keyword }) => keyword);
}

/** The new lines of drop-in files by their paths. A file without lines is deleted. */
export type DropInChanges = ReadonlyMap<string, readonly string[] | undefined>;

/** Returns the configuration files as they will be after some drop-in files have been changed. */
export function withDropInFiles(files: SshdConfigLinesByPath, changes: DropInChanges): SshdConfigLinesByPath {
  const after = new Map(files);
  for (const [file, lines] of changes) {
    if (lines === undefined) after.delete(file);
    else after.set(file, lines);
  }
  const writesFile = changes.values().some((lines) => lines !== undefined);
  if (writesFile && lacksInclude(files)) after.set(mainFile, [includeLine, ...files.get(mainFile)!]);
  return after;
}

/** Returns the change that a step makes to its drop-in file. */
export const toDropInChange = (dropIn: SshdDropInSettings): DropInChanges =>
  new Map([[getDropInPath(dropIn), renderConfig(dropIn)]]);

/** Returns the configuration files as they will be after the drop-in has been applied. */
export const withDropIn = (files: SshdConfigLinesByPath, dropIn: SshdDropInSettings): SshdConfigLinesByPath =>
  withDropInFiles(files, toDropInChange(dropIn));

export function getListeningPorts(files: SshdConfigLinesByPath): readonly number[] {
  const options = collectGlobalOptions(files);
  const ports = options.get("port")?.map(({ value }) => Number.parseInt(value, 10)) ?? [22];
  const getAddressPorts = ({ value }: OpensshOption): readonly number[] => {
    const port = /^(?:\[.*\]|[^:]*):(\d+)(\s|$)/.exec(value)?.[1];
    return port === undefined ? ports : [Number(port)];
  };
  return [...new Set(options.get("listenaddress")?.flatMap(getAddressPorts) ?? ports)];
}

/**
 * Returns the values of `settings` and `match` that are in effect on the host. If a value is equivalent to the
 * configured one, the configured spelling is returned to avoid a spurious diff.
 *
 * @param overrides the options of the drop-in that have no effect, each with the option that sshd uses instead
 */
export function readConfig(
  files: SshdConfigLinesByPath,
  dropIn: SshdDropInSettings,
  overrides: readonly { readonly option: OpensshOption; readonly winner: OpensshOption }[],
): PartialValues<SshdSettings> {
  const file = getDropInPath(dropIn);
  if (lacksInclude(files)) return { settings: {} };
  const options = parseFileOptions(files, file);
  const match = options[0]?.keyword === "match" ? options[0].value : null;
  const winners = new Map(overrides.map(({ option, winner }) => [option.keyword, [winner]]));
  const declared = new Map(listSettings(dropIn).map((entry) => [entry[0].toLowerCase(), entry]));
  const settings = [...Map.groupBy(options.slice(match === null ? 0 : 1), ({ keyword }) => keyword)].map(
    ([keyword, optionsInFile]) => {
      const found = (winners.get(keyword) ?? optionsInFile).map(({ value }) => value).join("\n");
      const [name, text] = declared.get(keyword) ?? [
        /\w+/.exec(files.get(file)![optionsInFile[0]!.line - 1]!)![0],
        found,
      ];
      return [name, splitOptionValues(text).join("\n") === found ? text : found];
    },
  );
  return { match, settings: Object.fromEntries(settings) };
}
