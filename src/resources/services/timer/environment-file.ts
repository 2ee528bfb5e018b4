/**
 * @module Keeps the sensitive variables of a timer in a private file, because every user can read a unit through D-Bus.
 * The attribute `rendered` has `Environment=` lines either way, because a refresh has no sensitivity.
 */

import {
  getFileText,
  isPrivateText,
  knownEntries,
  type Operation,
  type Plain,
  removeText,
} from "../../framework/index.ts";
import type { Scope } from "../service/user-scope.ts";
import { getUnitDirectory, type UnitFacts, unitDirectory } from "../systemd_unit/facts.ts";
import { writeUnitFile } from "../systemd_unit/operations.ts";
import { formatVariables, joinUnits, splitUnits } from "./units.ts";

type Timer = Scope & { readonly name: string; readonly environment: Plain; readonly rendered: Plain };

export const environmentFileName = ({ name }: Timer): string => `${name}.service-environment`;

/** See `EnvironmentFile=` in systemd.exec(5) for the quoting. */
const formatFile = ({ environment }: Timer): string =>
  knownEntries(environment)
    .map(([name, value]) => `${name}="${value.replace(/["\\]/g, "\\$&")}"\n`)
    .join("");

const formatDirective = (timer: Timer): string =>
  `EnvironmentFile=${timer.user_scope ? "%h/.config/systemd/user" : unitDirectory}/${environmentFileName(timer)}\n`;

/** Returns the host's value of `rendered`. The variables are missing from it if their file has drifted or is public. */
export function readUnits(timer: Timer, { files: [first, second, file] }: UnitFacts): string {
  const text = joinUnits(getFileText(first!), getFileText(second!));
  const isIntact = file && isPrivateText(file) && getFileText(file) === formatFile(timer);
  return isIntact ? text.replace(formatDirective(timer), () => formatVariables(timer.environment)) : text;
}

/** Checks whether the files are up to date or externally managed. */
const isWritten = (timer: Timer, facts: UnitFacts): boolean =>
  timer.rendered === null || timer.rendered === readUnits(timer, facts);

export const removeVariables = (timer: Timer, { files: [, , file], unit }: UnitFacts): readonly Operation[] =>
  removeText(file!, { path: `${getUnitDirectory(unit)}/${environmentFileName(timer)}`, follow: false });

/** Returns the texts of the units to write, and the operations that write or remove the environment file. */
export function planFiles(timer: Timer, facts: UnitFacts, isSensitive: boolean) {
  if (isWritten(timer, facts)) return { texts: [], variableWrites: [] };
  const [text, content] = [String(timer.rendered), isSensitive ? formatFile(timer) : ""];
  if (content === "") return { texts: splitUnits(text), variableWrites: removeVariables(timer, facts) };
  return {
    texts: splitUnits(text.replace(/(?:^Environment=.*\n)+/m, formatDirective(timer))),
    variableWrites: writeUnitFile(environmentFileName(timer), facts.files[2]!, content, facts.unit!, "0600"),
  };
}
