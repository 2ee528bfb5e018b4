/** @module Declares the claims of `sshd`, so that its keywords are compared with those of other drop-in files. */
import {
  type Claim,
  claimSettings,
  claimWholeFile,
  getKeyPath,
  knownEntries,
  type Planned,
  pathKey,
  propertyKey,
  Unknown,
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
    ...listSingleOptions(settings).map(
      (option): Claim => ({
        key: ["sshd:", ...block, `keyword:${getOptionKey(option)}`],
        role: "sets",
        value: normaliseValue(option),
        setting: "settings",
      }),
    ),
  ];
}

const directory = "/etc/ssh/sshd_config.d";

/** Returns the claims on the file of a step. sshd reads the directory in lexical order, so an earlier file can override it. */
export function claimDropIn({ name, settings, match }: Planned<SshdSettings>): readonly Claim[] {
  const path = `${directory}/00-${name}.conf`;
  const isReadEarlier = (other: string) =>
    /^[^./][^/]*\.conf$/.test(other.slice(directory.length + 1)) && other < path;
  const earlierFiles: Claim = {
    key: propertyKey(pathKey(directory), "content"),
    role: "needs",
    scope: "recursive",
    except: (key) => !isReadEarlier(getKeyPath(key)!),
    accepts: (_, { edit }) => !overrides(String(edit?.(Buffer.alloc(0)) ?? ""), listSingleOptions(settings)),
    setting: "settings",
    remedy:
      "sshd reads that file first, so it overrides a keyword of the sshd step. Make the values agree, or keep the keyword in only one step.",
  };
  return [...claimWholeFile(path, "sshd", { setting: "name" }), ...(match === null ? [earlierFiles] : [])];
}

function overrides(content: string, options: readonly OpensshOption[]): boolean {
  const earlier = takeUntilMatchBlock(content.split("\n").flatMap((line) => parseOption(line) ?? []));
  return options.some((option) => {
    const winner = earlier.find((other) => getOptionKey(other) === getOptionKey(option));
    return winner !== undefined && normaliseValue(winner) !== normaliseValue(option);
  });
}
