/** @module Declares the claims of `sshd`, so that the keywords of two drop-in files are compared. */
import { type Claim, claimSettings, knownEntries, type Planned, Unknown } from "../../framework/index.ts";
import { parseOption, splitOptionValues } from "../shared/openssh/config-line.ts";
import type { SshdSettings } from "./schema.ts";
import { getOptionKey, normaliseValue, repeatableKeywords } from "./trace.ts";

/** Returns a claim for each keyword of which sshd uses only the first value (sshd_config(5)). */
export function claimKeywords({ name, settings, match }: Planned<SshdSettings>): readonly Claim[] {
  if (match instanceof Unknown) return [];
  const block = match === null ? [] : [`block:Match ${match.toLowerCase().replace(/\s+/g, " ")}`];
  const options = knownEntries(settings).flatMap(([keyword, text]) =>
    splitOptionValues(text).flatMap((value) => parseOption(`${keyword} ${value}`) ?? []),
  );
  return [
    ...claimSettings([`sshd drop-in:${name}`], { match }),
    ...options
      .filter((option) => !repeatableKeywords.test(getOptionKey(option)) && option.keyword !== "include")
      .map((option) => ({
        key: ["sshd:", ...block, `keyword:${getOptionKey(option)}`],
        value: normaliseValue(option),
        setting: "settings",
      })),
  ];
}
