/**
 * @module The syntax of an element of `packages`.
 *
 * pip reads the list as a requirements file, which gives a meaning to more than PEP 508 does. A form feed and other control
 * characters end a line, a word that starts with `-` begins options, `#` begins a comment, `${NAME}` is expanded, and a string that
 * resembles a path is installed as a file (pip's "Requirements File Format"). Only PEP 508 and `--hash` are accepted.
 */
import { allOf, type Check, matching } from "../../framework/index.ts";

const name = String.raw`[A-Za-z0-9][\w.-]* *(?:\[[\w., -]*\] *)?`;
const comparison = String.raw`(?:===?|[~!]=|[<>]=?) *\w[\w.*+!-]* *`;
const comparisons = `${comparison}(?:, *${comparison})*(?:, *)?`;
const url = String.raw`@ *(?<url>(?:[A-Za-z][\w+.-]*:)?\/[^ ;]*) *`;
const marker = String.raw`;[\w .,<>=!~()'"*+-]+`;
const hashes = String.raw`(?: +--hash[= ]\w+:[0-9a-fA-F]+)+ *$`;

const syntax = new RegExp(
  String.raw`^${name}(?:${comparisons}|\( *${comparisons}\) *|${url})?(?:${marker})?$`,
);
const parse = (requirement: string) => syntax.exec(requirement.replace(new RegExp(hashes), ""));

/** Options, variables, escapes, and `..` as a path segment: pip resolves even `name @ https://…/../..` as a local path. */
const specialToPip = / -|\$\{|\\|[/=](?:\.|%2e){2}(?:[/#&@ ;[]|%2f|$)/i;

/** pip's `ARCHIVE_EXTENSIONS`. */
const archiveName =
  /^[^@;]*\.(?:whl|zip|tar|tgz|tbz|txz|tlz|tar\.(?:gz|bz2|xz|lz|lzma)) *(?:\[[^\]]*\] *)?(?:;|$)/i;

/** Checks that pip reads a string as exactly one requirement. */
export const checkRequirement: Check<string> = allOf(
  matching(/^[ -~]*$/, "one line of printable ASCII characters"),
  (requirement, show) => {
    const text = parse(requirement)?.[0];
    return text !== undefined && !specialToPip.test(text) && !archiveName.test(text)
      ? undefined
      : `must be a requirement such as "flask", "flask==3.0.3" or "shop @ file:///srv/shop"${show(`, not ${JSON.stringify(requirement)}`)}. Put pip's options, variables and relative paths into a requirements_file`;
  },
);

/** Returns the location in a requirement of the form `NAME @ URL`, and undefined for any other. */
export const requirementUrl = (requirement: string): string | undefined => parse(requirement)?.groups?.url;
