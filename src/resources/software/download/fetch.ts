/**
 * @module Fetching a URL on a host with curl(1) or wget(1), and verifying what arrived: settings and script, for every kind that
 * downloads.
 */

import { unescape as percentDecode } from "node:querystring";
import {
  bool,
  entries,
  entriesOf,
  hostPath,
  lines,
  matching,
  number,
  oneLine,
  raw,
  requireTrustedTrees,
  type Script,
  type Settings,
  type Show,
  script,
  string,
  stringMap,
  wholeNumber,
  withoutPassword,
} from "../../framework/index.ts";
import { timeout } from "../shared/settings.ts";
import fetchLibrary from "./fetch.sh";

/** @param instead where credentials belong */
export const checkUrl = (url: string, show: Show, instead = "use authorization"): string | undefined =>
  withoutPassword(url, instead) ??
  matching(
    /^(https?|ftp):\/\/[^\s/]\S*$/,
    "a URL that starts with https://, http:// or ftp:// and has no white space",
  )(url, show);

/** By the number of hexadecimal digits. */
const algorithms: Readonly<Record<number, string>> = {
  32: "md5",
  40: "sha1",
  64: "sha256",
  96: "sha384",
  128: "sha512",
};

/** The digits of `ALGORITHM:HEX` or `HEX`, in lower case; undefined for anything else. */
export function digestOf(checksum: string | null | undefined): string | undefined {
  if (!checksum) return undefined;
  const [, named, digits = ""] = /^(?:(\w+):)?([0-9a-f]+)$/.exec(checksum.toLowerCase()) ?? [];
  const algorithm = algorithms[digits.length];
  return algorithm !== undefined && (named ?? algorithm) === algorithm ? digits : undefined;
}

export const checkChecksum = (checksum: string): string | undefined =>
  digestOf(checksum) === undefined
    ? 'must be "sha256:" and 64 hexadecimal digits, or the like with sha512, sha384, sha1 or md5'
    : undefined;

const defaultAttempts = 3;

/** How something is fetched is no change of the host: only what arrives is. */
const transfer = { optional: true, hostEffect: false } as const;

export const fetchSettings = {
  checksum: string({
    ...transfer,
    oneOf: "checksum",
    description:
      "What the content must hash to: `sha256:HEX`, or `sha512`, `sha384`, `sha1`, `md5`. The prefix may be left out.",
    check: checkChecksum,
    equivalent: (a, b) => digestOf(a) === digestOf(b),
  }),
  checksum_url: string({
    ...transfer,
    oneOf: "checksum",
    description:
      "URL of a list of checksums, such as `SHA256SUMS`, with a line for the file name of `url`, or with one checksum alone.",
    check: checkUrl,
  }),
  headers: stringMap({
    ...transfer,
    description:
      "HTTP headers by name. They are stored in the state: see `authorization`. They are sent to the server of `url` only. Needs curl on the host.",
    check: entries(matching(/^[\w-]+$/, "the name of a header"), oneLine),
  }),
  authorization: string({
    ...transfer,
    sensitive: true,
    writeOnly: "authorized",
    description:
      "Value of the `Authorization` header: `Bearer TOKEN`. It is in no plan, state or argument list, and is sent to the server of `url` only. Needs curl on the host.",
    check: oneLine,
  }),
  authorized: bool({
    computed: true,
    hostEffect: false,
    description: "True if `authorization` is set, else null.",
  }),
  ca_file: string({
    ...transfer,
    description:
      "Path on the host of the certificates of the authorities to trust. Without `checksum`, or with `authorization`, a file that another user can modify is refused. Default: those of the system.",
    check: hostPath,
  }),
  proxy: string({
    ...transfer,
    description:
      "URL of a proxy: `http://proxy:3128`. Default: as the host's environment says. It must have no login, since URLs are shown and stored.",
    check: (url, show) =>
      withoutPassword(url, "leave proxy out, and set http_proxy and https_proxy in the host's environment") ??
      matching(/^\w+:\/\/\S+$/, "a URL")(url, show),
  }),
  attempts: number({
    ...transfer,
    description: `How often a transfer is tried, with pauses of 1, 2, 3 … seconds. Answers that will not change, such as 404, are not tried again. Default ${defaultAttempts}.`,
    check: wholeNumber(1),
  }),
  timeout,
};

/** The URL to fetch, and the settings of the transfer. A missing setting counts as unset. */
type FetchRequest = { readonly url: string } & Partial<Settings<typeof fetchSettings>>;

/** Output is not shown where a setting is sensitive: the status then has to say what happened. */
export const fetchAdvice = (authorization: string | null): { readonly advice?: string } =>
  authorization !== null
    ? {
        advice:
          "Status 22 is an HTTP error such as 401 or 404, 6 and 7 a server that cannot be reached, 60 an untrusted certificate, 65 a wrong checksum, 77 a ca_file that is unreadable or that another user can modify.",
      }
    : {};

/** curl's exit status for a CA file that it cannot use. With `authorization`, the output is hidden, so the status has to explain it. */
const unusableAuthorities = 77;

/**
 * Fetches `settings.url` and verifies it, or ends the script. After `failures`.
 *
 * @param file a shell word: the path to write to
 */
export function fetchTo(settings: FetchRequest, file: Script): Script {
  const {
    url,
    checksum = null,
    checksum_url: list = null,
    ca_file: authorities = null,
    authorization = null,
  } = settings;
  // A checksum protects the content, but not the credentials of the request.
  const needsTrust = digestOf(checksum) === undefined || authorization !== null;
  return lines([
    ...(authorities !== null && needsTrust
      ? [script`( ${requireTrustedTrees([authorities])} ) || exit ${unusableAuthorities}`]
      : []),
    functions(settings),
    ...(list === null
      ? [get(settings, url, file), verifyChecksum(checksum, file)]
      : [get(settings, list, file), lookUp(url, file), get(settings, url, file), verify(file)]),
  ]);
}

/** Ends the script unless the file has the checksum, if there is one. */
export function verifyChecksum(checksum: string | null, file: Script): Script {
  const digest = digestOf(checksum);
  return digest === undefined ? raw("") : lines([script`c3x_digest=${digest}`, verify(file)]);
}

const verify = (file: Script): Script => script`case \${#c3x_digest} in
${lines(Object.entries(algorithms).map(([digits, name]) => script`  ${digits}) c3x_algorithm=${name} ;;`))}
  *) c3x_fail 'the list at checksum_url has no checksum for the file name of url' ;;
esac
c3x_actual=$("\${c3x_algorithm}sum" <${file}) || exit
if [ "\${c3x_actual%% *}" != "$c3x_digest" ]; then
  printf '%s\n' 'the checksum does not match, and nothing was changed' "expected $c3x_algorithm:$c3x_digest" "found    $c3x_algorithm:\${c3x_actual%% *}" >&2
  exit 65
fi`;

const originOf = (url: string): string => url.split("/", 3).join("/");

/** URL and headers reach curl as a configuration on its standard input, where `ps` does not show them. */
function get(settings: FetchRequest, url: string, file: Script): Script {
  const { authorization = null } = settings;
  const all = [
    ...entriesOf(settings.headers),
    ...(authorization === null ? [] : [["Authorization", authorization]]),
  ];
  const headers = originOf(url) === originOf(settings.url) ? all : [];
  const configuration = headers.map((header) => `header = "${header.join(": ").replace(/["\\]/g, "\\$&")}"`);
  return lines([
    ...(headers.length > 0 ? [raw("c3x_need curl")] : []),
    script`c3x_get ${url} ${configuration.join("\n")} ${file} ${originOf(url)}`,
  ]);
}

function functions(settings: FetchRequest): Script {
  const { proxy = null } = settings;
  return script`${proxy === null ? raw("") : script`export http_proxy=${proxy} https_proxy=${proxy} ftp_proxy=${proxy}`}
c3x_ca=${settings.ca_file ?? ""} c3x_pinned=${digestOf(settings.checksum) ?? ""}
c3x_max_attempts=${settings.attempts ?? defaultAttempts}
${raw(fetchLibrary)}`;
}

/**
 * awk: finds the checksum of a URL in a list. Lines are those of sha256sum(1): `HEX  NAME`, `HEX *NAME`, with `--tag`
 * `SHA256 (NAME) = HEX`; or of openssl-dgst(1): `SHA256(NAME)= HEX`. A first line without a name stands for any file. If a file
 * name occurs in several directories, the line that matches the longest suffix of the URL's path wins.
 */
const bestLine = String.raw`BEGIN { depth = split(ENVIRON["c3x_path"], wanted, "/") }
{ sub(/[ \t\r]+$/, ""); digest = $1; name = $0; sub(/^[ \t]*[^ \t]+[ \t]*\*?/, "", name) }
/^[A-Za-z0-9-]+ ?\(.*\) ?= / { digest = $NF; name = $0; sub(/^[^(]*\(/, "", name); sub(/\) ?= [^ ]*$/, "", name) }
digest !~ /^[0-9a-fA-F]+$/ { next }
NR == 1 && (name == "" || name == "-") { found = digest }
{
  sub(/^\.\//, "", name); count = split(name, parts, "/"); same = 0
  while (same < count && same < depth && parts[count - same] "" == wanted[depth - same] "") same++
  rank = 2 * same + (same == count)
  if (same > 0 && rank > best) { best = rank; found = digest }
}
END { print tolower(found) }`;

/**
 * Sets `c3x_digest`: empty if the list has no line for the URL.
 *
 * @param list a shell word: the path of the list
 */
export const lookUp = (url: string, list: Script): Script =>
  script`c3x_digest=$(c3x_path=${percentDecode(url.replace(/[?#].*/, "")).replaceAll("\0", "")} awk ${bestLine} <${list})`;
