/**
 * @module Validates and parses the elements of the `packages` setting.
 *
 * pip reads the list as a requirements file, whose syntax is a superset of PEP 508. A form feed and other control
 * characters end a line, a word that starts with `-` begins options, `#` begins a comment, `${NAME}` is expanded, and a
 * string that resembles a path is installed as a file (pip's "Requirements File Format"). Only PEP 508 and `--hash` are
 * accepted.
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

/**
 * Matches syntax that is not allowed in a requirement: pip options, `${VARIABLES}`, backslashes and `..` path segments.
 * `..` is rejected because pip treats even `name @ https://…/../..` as a local path.
 */
const pipSyntaxPattern = / -|\$\{|\\|[/=](?:\.|%2e){2}(?:[/#&@ ;[]|%2f|$)/i;

/** Matches a requirement that pip would treat as a file name because it ends in one of pip's `ARCHIVE_EXTENSIONS`. */
const archiveName =
  /^[^@;]*\.(?:whl|zip|tar|tgz|tbz|txz|tlz|tar\.(?:gz|bz2|xz|lz|lzma)) *(?:\[[^\]]*\] *)?(?:;|$)/i;

/** Checks that pip reads a string as exactly one requirement. */
export const checkRequirement: Check<string> = allOf(
  matching(/^[ -~]*$/, "one line of printable ASCII characters"),
  (requirement, show) => {
    const text = parse(requirement)?.[0];
    return text !== undefined && !pipSyntaxPattern.test(text) && !archiveName.test(text)
      ? undefined
      : `must be a requirement such as "flask", "flask==3.0.3" or "shop @ file:///srv/shop"${show(`, not ${JSON.stringify(requirement)}`)}. To use pip options, variables or relative paths, set requirements_file`;
  },
);

/** Returns the URL of a requirement in the form `NAME @ URL`, or undefined for any other requirement. */
export const parseRequirementUrl = (requirement: string): string | undefined =>
  parse(requirement)?.groups?.url;
