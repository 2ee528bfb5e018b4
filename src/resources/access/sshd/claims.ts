/** @module Declares the claims of `sshd`, so that its keywords are compared with those of other drop-in files. */
import {
  type Claim,
  claimSettings,
  knownEntries,
  type Occupies,
  type Planned,
  Unknown,
  wholeFile,
} from "../../framework/index.ts";
import { type OpensshOption, parseOption, splitOptionValues } from "../shared/openssh/config-line.ts";
import { takeUntilMatchBlock } from "./config.ts";
import type { SshdSettings } from "./schema.ts";
import { getOptionKey, normaliseValue, repeatableKeywords } from "./trace.ts";

/** Returns the options of a step of which sshd uses only the first value (sshd_config(5)). */
const listSingleOptions = (settings: Planned<SshdSettings>["settings"]): readonly OpensshOption[] =>
  knownEntries(settings)
    .flatMap(([keyword, text]) =>
      splitOptionValues(text).flatMap((value) => parseOption(`${keyword} ${value}`) ?? []),
    )
    .filter((option) => !repeatableKeywords.test(getOptionKey(option)) && option.keyword !== "include");

/** Returns a claim for each keyword that can have only one value. */
export function claimKeywords({ name, settings, match }: Planned<SshdSettings>): readonly Claim[] {
  if (match instanceof Unknown) return [];
  const block = match === null ? [] : [`block:Match ${match.toLowerCase().replace(/\s+/g, " ")}`];
  return [
    ...claimSettings([`sshd drop-in:${name}`], { match }),
    ...listSingleOptions(settings).map((option) => ({
      key: ["sshd:", ...block, `keyword:${getOptionKey(option)}`],
      value: normaliseValue(option),
      setting: "settings",
    })),
  ];
}

/** Describes the drop-in file of a step. sshd reads the directory in lexical order, so an earlier file can override it. */
export const occupyDropIn: Occupies<"name" | "settings" | "match"> = (setting) => ({
  ...wholeFile(setting)!,
  isOverriddenBy(name, content) {
    const isReadEarlier = /^[^.].*\.conf$/.test(name) && name < `00-${setting("name")}.conf`;
    if (!isReadEarlier || setting("match") !== null) return false;
    const lines = Buffer.from(content).toString().split("\n");
    const earlier = takeUntilMatchBlock(lines.flatMap((line) => parseOption(line) ?? []));
    // The cast is safe because the schema declares the setting as a map of strings.
    return listSingleOptions((setting("settings") ?? null) as Planned<SshdSettings>["settings"]).some(
      (option) => {
        const winner = earlier.find((other) => getOptionKey(other) === getOptionKey(option));
        return winner !== undefined && normaliseValue(winner) !== normaliseValue(option);
      },
    );
  },
});
