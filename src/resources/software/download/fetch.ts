/**
 * @module Fetching a URL on a host with curl(1) or wget(1), and verifying what arrived: settings and script, for every kind that
 * downloads.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { bool, number, type Show, string, stringMap } from "../../../values/schema/schema.ts";
import { entries, matching, oneLine, wholeNumber, withoutPassword } from "../../framework/checks.ts";
import { hostPath } from "../../framework/paths/checks.ts";
import { requireTrustedTrees } from "../../framework/paths/trusted-tree.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import type { Settings } from "../../framework/typed-settings.ts";
import { timeout } from "../shared/settings.ts";
import { lookUp } from "./checksum-list.ts";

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
    describe:
      "What the content must hash to: `sha256:HEX`, or `sha512`, `sha384`, `sha1`, `md5`. The prefix may be left out.",
    check: checkChecksum,
    equivalent: (a, b) => digestOf(a) === digestOf(b),
  }),
  checksum_url: string({
    ...transfer,
    oneOf: "checksum",
    describe:
      "URL of a list of checksums, such as `SHA256SUMS`, with a line for the file name of `url`, or with one checksum alone.",
    check: checkUrl,
  }),
  headers: stringMap({
    ...transfer,
    describe:
      "HTTP headers by name. They are stored in the state: see `authorization`. They are sent to the server of `url` only. Needs curl on the host.",
    check: entries(matching(/^[\w-]+$/, "the name of a header"), oneLine),
  }),
  authorization: string({
    ...transfer,
    sensitive: true,
    writeOnly: "authorized",
    describe:
      "Value of the `Authorization` header: `Bearer TOKEN`. It is in no plan, state or argument list, and is sent to the server of `url` only. Needs curl on the host.",
    check: oneLine,
  }),
  authorized: bool({
    computed: true,
    hostEffect: false,
    describe: "True if `authorization` is set, else null.",
  }),
  ca_file: string({
    ...transfer,
    describe:
      "Path on the host of the certificates of the authorities to trust. Without `checksum`, or with `authorization`, a file that another user can modify is refused. Default: those of the system.",
    check: hostPath,
  }),
  proxy: string({
    ...transfer,
    describe:
      "URL of a proxy: `http://proxy:3128`. Default: as the host's environment says. It must have no login, since URLs are shown and stored.",
    check: (url, show) =>
      withoutPassword(url, "leave proxy out, and set http_proxy and https_proxy in the host's environment") ??
      matching(/^\w+:\/\/\S+$/, "a URL")(url, show),
  }),
  attempts: number({
    ...transfer,
    describe: `How often a transfer is tried, with pauses of 1, 2, 3 … seconds. Answers that will not change, such as 404, are not tried again. Default ${defaultAttempts}.`,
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

/**
 * `c3x_curl URL HEADERS FILE ORIGIN`. curl would send the headers on to wherever it is redirected, so it follows redirects by
 * itself only without them.
 */
const withCurl = script`c3x_curl() {
  case $1 in https:*) c3x_protocols="=https" ;; *) c3x_protocols="=https,http,ftp" ;; esac
  c3x_url=$1 c3x_headers=$2 c3x_redirects=0
  while [ $c3x_redirects -le 20 ]; do
    c3x_url=$(printf 'url = %s\n%s\n' "$c3x_url" "\${c3x_headers:-location}" |
      curl -q -K - -fsSg --proto "$c3x_protocols" --connect-timeout 30 --speed-time 60 \${c3x_ca:+--cacert "$c3x_ca"} -w '%{redirect_url}' -o "$3") || return
    case $c3x_url in '') return 0 ;; "$4"/*) ;; *) c3x_headers= ;; esac
    c3x_redirects=$((c3x_redirects + 1))
    : >"$3"
  done
  c3x_fail 'the server redirects too often'
}`;

/** `c3x_wget URL FILE`. No option keeps GNU wget on HTTPS, so the responses' headers, which it indents, are checked afterwards. */
const withWget = script`c3x_wget() {
  c3x_log=$(printf '%s\n' "$1" | wget -nv -S -t 1 -T 60 \${c3x_ca:+--ca-certificate "$c3x_ca"} -i - -O "$2" 2>&1) ||
    { c3x_status=$?; printf '%s\n' "$c3x_log" | grep -v '^  '; return $c3x_status; }
  case $1 in https:*)
    ! printf '%s\n' "$c3x_log" | grep -Eiq '^  location:([[:space:]]|\\[trn])*(http|ftps?):' ||
      c3x_fail 'the server redirects from https to a protocol that verifies no certificate' ;;
  esac
}`;

function functions(settings: FetchRequest): Script {
  const { proxy = null } = settings;
  return script`${proxy === null ? raw("") : script`export http_proxy=${proxy} https_proxy=${proxy} ftp_proxy=${proxy}`}
c3x_ca=${settings.ca_file ?? ""} c3x_pinned=${digestOf(settings.checksum) ?? ""}
${withCurl}
${withWget}
c3x_get_once() {
  if c3x_has curl; then c3x_curl "$@"
  elif wget --version >/dev/null 2>&1; then c3x_wget "$1" "$3"
  else
    case $1 in https:*)
      [ -n "$c3x_pinned" ] || c3x_fail 'the wget of BusyBox may not verify a certificate: set checksum, or install curl' ;;
    esac
    wget -q -O "$3" "$1"
  fi
}
c3x_get() {
  c3x_has curl || c3x_has wget || c3x_fail 'the host has neither curl nor wget: install one in an earlier step'
  c3x_attempt=1
  while :; do
    c3x_output=$(export LC_ALL=C; c3x_get_once "$@" 2>&1) && return
    c3x_status=$?
    case $c3x_output in *' 40'[01345] | *' 40'[01345][:\ ][!0-9a-z]* | *certificate* | *'curl: (23)'*) break ;; esac
    [ $c3x_attempt -lt ${settings.attempts ?? defaultAttempts} ] || break
    sleep $c3x_attempt
    c3x_attempt=$((c3x_attempt + 1))
  done
  printf '%s\n' "$c3x_output" >&2
  exit "$c3x_status"
}`;
}
