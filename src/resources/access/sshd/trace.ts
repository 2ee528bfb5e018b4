/**
 * @module Finds the options that are in effect by tracing how the host's sshd reads its configuration. Unlike the
 * output of `sshd -T`, the trace has the file and line of each option, and the values as they were written.
 */

import { type Script, script, wildcardRegExp } from "../../framework/index.ts";
import { type OpensshOption, parseOption } from "../shared/openssh/config-line.ts";
import { mainFile, type SshdOptionWithLocation } from "./config.ts";

/**
 * A connection that no real `Match` block names, with addresses that are reserved for documentation (RFC 5737). A block
 * that matches it, such as `Match all` or `Match User *`, replaces a global value instead of making an exception.
 */
const arbitraryConnection =
  "user=conn3x-anyone,host=anywhere.invalid,addr=192.0.2.1,laddr=192.0.2.2,lport=1,rdomain=none";

/** The arguments that make sshd validate its configuration and log each option that it applies. */
export const traceArguments = `-T -ddd -C ${arbitraryConnection}`;

/** Returns a script that prints the relevant lines of the log of an sshd command, followed by its exit status. */
export const buildTraceScript = (command: Script): Script =>
  script`(PATH=$PATH:/usr/sbin:/sbin; ${command} 2>&1 >/dev/null; echo "exit $?") |
  awk '!/^debug/ || / setting |checking match for|config reprocess config/'`;

/** The result of running sshd with {@link traceArguments}. */
export interface SshdTrace {
  readonly isInstalled: boolean;
  /** The message with which sshd rejected the configuration. */
  readonly error: string | undefined;
  /** The options that sshd applied while it read the files. */
  readonly global: readonly SshdOptionWithLocation[];
  /** The options of the `Match` blocks that apply to every connection. They take precedence over global options. */
  readonly matched: readonly SshdOptionWithLocation[];
}

/** Matches the failures that occur without root privileges or while sshd is stopped, whatever the configuration is. */
const unrelatedFailure = /no hostkeys available|Missing privilege separation directory/;

/** The deprecated keywords that sshd treats as another keyword. See `keywords` in OpenSSH's servconf.c. */
const aliases = new Map([
  ["challengeresponseauthentication", "kbdinteractiveauthentication"],
  ["skeyauthentication", "kbdinteractiveauthentication"],
  ["dsaauthentication", "pubkeyauthentication"],
  ["hostbasedacceptedkeytypes", "hostbasedacceptedalgorithms"],
  ["hostdsakey", "hostkey"],
  ["keepalive", "tcpkeepalive"],
  ["pubkeyacceptedkeytypes", "pubkeyacceptedalgorithms"],
]);

/** Matches the keywords whose values accumulate when they are repeated. */
export const repeatableKeywords =
  /^(acceptenv|(allow|deny)(users|groups)|hostcertificate|hostkey|listenaddress|port)$/;

/**
 * Parses the output of {@link buildTraceScript}.
 *
 * @param locate converts a location in the trace to the location on the host
 */
export function parseTrace(
  output: readonly string[],
  locate = (file: string, line: number) => ({ file, line }),
): SshdTrace {
  const [global, matched]: [SshdOptionWithLocation[], SshdOptionWithLocation[]] = [[], []];
  const log = output.map((text) => text.trim());
  let target: SshdOptionWithLocation[] | undefined = global;
  for (const text of log) {
    const criteria = /^debug3: checking match for '(.*?)'/.exec(text)?.[1];
    // A block with a negated pattern, such as `Address *,!10.0.0.0/8`, leaves the global value in effect for some clients.
    if (criteria !== undefined) target = criteria.includes("!") ? undefined : matched;
    const [, file, line, setting = ""] = /^debug3: (.+?):(\d+) setting (.*)$/.exec(text) ?? [];
    const option = parseOption(setting);
    if (option === undefined || option.keyword === "include") continue;
    target?.push({ ...option, ...locate(file === "reprocess config" ? mainFile : file!, Number(line)) });
  }
  const status = log.findLast((text) => text.startsWith("exit "));
  const messages = log.filter((text) => !/^(debug\d|exit |$)|(Deprecated|Unsupported) option/.test(text));
  const isRejected = status !== "exit 0" && !messages.some((text) => unrelatedFailure.test(text));
  const error = messages[0]?.replace(/^(\S+?):? line (\d+):/, (_, name, number) => {
    const { file, line } = locate(name, Number(number));
    return `${file}:${line}:`;
  });
  return { isInstalled: status !== "exit 127", error: isRejected ? error : undefined, global, matched };
}

/** Returns a key that is equal for options that compete for one value. Each subsystem has its own value. */
export const getOptionKey = ({ keyword, value }: OpensshOption): string =>
  keyword === "subsystem" ? `${keyword} ${value.split(/\s/)[0]}` : (aliases.get(keyword) ?? keyword);

/** Returns the value of an option in a form that is equal for all spellings of that value. */
export const normaliseValue = ({ value }: OpensshOption): string =>
  value
    .replace(/\s+#.*|"/g, "")
    .replace(/\s+/g, " ")
    .replace(/^(yes|no)$/i, (word) => word.toLowerCase())
    .replace(/^without-password$/, "prohibit-password");

/** An option that has no effect, and the option that sshd uses instead. */
export interface SshdOverride {
  readonly option: SshdOptionWithLocation;
  readonly winner: SshdOptionWithLocation;
  /** Whether the winner is in a `Match` block. Otherwise, sshd reads it earlier. */
  readonly isMatched: boolean;
}

/** Returns the options in `file` that lose to an option with a different value. */
export function findOverrides({ global, matched }: SshdTrace, file: string): readonly SshdOverride[] {
  const [globalByKey, matchedByKey] = [Map.groupBy(global, getOptionKey), Map.groupBy(matched, getOptionKey)];
  return [...global, ...matched]
    .filter((option) => option.file === file)
    .flatMap((option) => {
      const key = getOptionKey(option);
      const candidates = matchedByKey.get(key) ?? globalByKey.get(key)!;
      const winners = repeatableKeywords.test(key) ? candidates : candidates.slice(0, 1);
      return winners.some((winner) => normaliseValue(winner) === normaliseValue(option))
        ? []
        : [{ option, winner: winners[0]!, isMatched: matchedByKey.has(key) }];
    });
}

/** The repeatable keywords for which each further value admits more connections. */
const admittingKeywords = ["allowusers", "allowgroups", "listenaddress", "port"];

/** Returns the options in other files that accumulate with an option in `file`, and admit more connections than it does. */
export function findAdditions(
  { global, matched }: SshdTrace,
  file: string,
): readonly SshdOptionWithLocation[] {
  const [globalByKey, matchedByKey] = [Map.groupBy(global, getOptionKey), Map.groupBy(matched, getOptionKey)];
  const listWords = (option: OpensshOption) => normaliseValue(option).split(" ");
  return admittingKeywords.flatMap((key) => {
    const options = matchedByKey.get(key) ?? globalByKey.get(key) ?? [];
    const own = options
      .filter((option) => option.file === file)
      .flatMap(listWords)
      .map(wildcardRegExp);
    // `USER@HOST` admits no more than `USER` does.
    const isCovered = (word: string) =>
      own.some((pattern) => pattern.test(word) || pattern.test(word.split("@")[0]!));
    return own.length === 0 ? [] : options.filter((option) => !listWords(option).every(isCovered));
  });
}
