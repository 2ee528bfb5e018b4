/**
 * @module Provides the settings and scripts for downloading a URL on the host with curl or wget, and for verifying its
 * checksum. All resource types that download files use them.
 */

import { unescape as percentDecode } from "node:querystring";
import {
  bool,
  credentialFlag,
  entries,
  hasLineBreak,
  hostPath,
  knownEntries,
  lines,
  matching,
  number,
  raw,
  rejectLineBreaks,
  rejectUrlCredentials,
  type Script,
  type Settings,
  type Show,
  script,
  string,
  stringMap,
  wholeNumber,
} from "../../framework/index.ts";
import { fileIsPresent } from "../shared/prefetch.ts";
import { timeout } from "../shared/settings.ts";
import fetchLibrary from "./fetch.sh";

/**
 * Validates a download URL. Returns an error message, or undefined if the URL is valid.
 *
 * @param credentialsAdvice the advice to show if the URL contains credentials
 */
export const checkUrl = (
  url: string,
  show: Show,
  credentialsAdvice = "use the authorization setting instead",
): string | undefined =>
  rejectUrlCredentials(url, credentialsAdvice) ??
  matching(
    /^(https?|ftp):\/\/[^\s/]\S*$/,
    "a URL that starts with https://, http:// or ftp:// and contains no whitespace",
  )(url, show);

/** The checksum algorithms, keyed by the number of hexadecimal digits in their digests. */
const algorithms: Readonly<Record<number, string>> = {
  32: "md5",
  40: "sha1",
  64: "sha256",
  96: "sha384",
  128: "sha512",
};

/**
 * Returns the lowercase digest of a checksum in the form `ALGORITHM:HEX` or `HEX`, or undefined if the checksum is
 * unset or invalid.
 */
export function parseDigest(checksum: string | null | undefined): string | undefined {
  if (!checksum) return undefined;
  const [, named, digits = ""] = /^(?:(\w+):)?([0-9a-f]+)$/.exec(checksum.toLowerCase()) ?? [];
  const algorithm = algorithms[digits.length];
  return algorithm !== undefined && (named ?? algorithm) === algorithm ? digits : undefined;
}

export const checkChecksum = (checksum: string): string | undefined =>
  parseDigest(checksum) === undefined
    ? 'must be "sha256:" followed by 64 hexadecimal digits, or a sha512, sha384, sha1 or md5 checksum in the same form'
    : undefined;

const defaultAttempts = 3;

/**
 * Schema flags shared by settings such as `proxy` and `headers`, which only affect how a file is downloaded. Changing
 * such a setting does not trigger a new download.
 */
const transferFlags = { optional: true, hostEffect: false } as const;

export const fetchSettings = {
  checksum: string({
    ...transferFlags,
    oneOf: "checksum",
    description:
      "The expected checksum of the content, in the form `sha256:HEX`. The algorithms `sha512`, `sha384`, `sha1` and `md5` are also supported. The algorithm prefix is optional.",
    check: checkChecksum,
    equivalent: (a, b) => parseDigest(a) === parseDigest(b),
  }),
  checksum_url: string({
    ...transferFlags,
    oneOf: "checksum",
    description:
      "The URL of a checksum file, such as `SHA256SUMS`. The file must contain either a line for the file name in `url`, or a single checksum without a name.",
    check: checkUrl,
  }),
  headers: stringMap({
    ...transferFlags,
    description:
      "Additional HTTP headers, as a map from name to value. They are stored in the state, so use `authorization` or `secret_headers` for credentials. They are sent only to the server in `url`. It requires curl on the host.",
    check: entries(matching(/^[\w-]+$/, "an HTTP header name"), rejectLineBreaks),
  }),
  authorization: string({
    ...transferFlags,
    sensitive: true,
    writeOnly: "authorized",
    description:
      "The value of the `Authorization` header, such as `Bearer TOKEN`. It never appears in a plan, the state or a command line, and it is sent only to the server in `url`. It requires curl on the host.",
    check: rejectLineBreaks,
  }),
  authorized: bool({
    computed: true,
    hostEffect: false,
    description: "True if `authorization` is set, and null otherwise.",
  }),
  secret_headers: stringMap({
    ...transferFlags,
    sensitive: true,
    writeOnly: "secret_headers_set",
    description:
      "Additional HTTP headers that contain secrets, such as `PRIVATE-TOKEN`. They are treated like `authorization`.",
    check: entries(matching(/^[\w-]+$/, "an HTTP header name"), rejectLineBreaks),
  }),
  secret_headers_set: credentialFlag("secret_headers"),
  ca_file: string({
    // A checksum protects the download, but not the credentials.
    hostPath: {
      role: "read",
      select: (path: string, { checksum = null, authorization = null, secret_headers: headers = null }) =>
        checksum === null || authorization !== null || headers !== null ? [path] : [],
    },
    ...transferFlags,
    description:
      "The path of a file on the host that contains the CA certificates to trust. If `checksum` is not set or the request has credentials, the step rejects a file that an untrusted user can modify. Defaults to the system's trust store.",
    check: hostPath,
  }),
  proxy: string({
    ...transferFlags,
    description:
      "The URL of a proxy server, such as `http://proxy.example.org:3128`. It must not contain credentials, because it is shown in plans and stored in the state. Defaults to the proxy that the host's environment variables specify.",
    check: (url, show) =>
      rejectUrlCredentials(url, "use the proxy_login setting instead") ??
      matching(/^\w+:\/\/\S+$/, "a URL")(url, show),
  }),
  proxy_login: string({
    ...transferFlags,
    sensitive: true,
    writeOnly: "proxy_login_set",
    description:
      "The login for the proxy server, in the form `USER:PASSWORD`. It never appears in a plan, the state or a command line, and it accepts ephemeral values. It requires curl on the host.",
    check: (login) =>
      /^[^:]+:/.test(login) && !hasLineBreak(login)
        ? undefined
        : "must have the form USER:PASSWORD, without line breaks",
  }),
  proxy_login_set: credentialFlag("proxy_login"),
  attempts: number({
    ...transferFlags,
    description: `The maximum number of download attempts. The delay between attempts starts at one second and grows by one second each time. Permanent errors, such as HTTP 404, are not retried. Defaults to ${defaultAttempts}.`,
    check: wholeNumber(1),
  }),
  timeout,
};

/** The URL to download, plus optional settings such as the checksum, headers and proxy. */
type DownloadRequest = { readonly url: string } & Partial<Settings<typeof fetchSettings>>;

type DownloadCredentials = Pick<DownloadRequest, "authorization" | "secret_headers" | "proxy_login">;

const sendsCredentials = ({ authorization, secret_headers: headers }: DownloadCredentials): boolean =>
  typeof authorization === "string" || knownEntries(headers).length > 0;

/**
 * Returns a hint that explains the exit statuses of a failed download. It is needed if a write-only setting is set, because
 * the script's output is then hidden to protect the credentials.
 */
export const fetchAdvice = (settings: DownloadCredentials): { readonly advice?: string } =>
  sendsCredentials(settings) || typeof settings.proxy_login === "string"
    ? {
        advice:
          "Common exit statuses are 22 (an HTTP error such as 401 or 404), 6 or 7 (the server is unreachable), 56 (the proxy refused the connection), 60 (the certificate is not trusted) and 65 (the checksum does not match). Status 77 means that ca_file is unreadable.",
      }
    : {};

/** Returns the shell conditions without which a host cannot download a URL. */
export const listFetchPrerequisites = ({
  ca_file: caFile = null,
}: Pick<DownloadRequest, "ca_file">): readonly Script[] => [
  raw("c3x_has curl || c3x_has wget"),
  ...fileIsPresent(caFile),
];

/**
 * Returns a script that downloads and verifies `settings.url`. The script exits on failure, and requires
 * `programCheckFunctions`.
 *
 * @param file the destination path, as a shell word
 */
export function downloadToFile(settings: DownloadRequest, file: Script): Script {
  const { url, checksum = null, checksum_url: list = null } = settings;
  return lines([
    fetchFunctions(settings),
    ...(list === null
      ? [downloadUrl(settings, url, file), verifyChecksum(checksum, file)]
      : [
          downloadUrl(settings, list, file),
          lookUpChecksum(url, file),
          downloadUrl(settings, url, file),
          verifyDigest(file),
        ]),
  ]);
}

/**
 * Returns a script that exits with an error if the file does not match the checksum. The script is empty if `checksum`
 * is null.
 */
export function verifyChecksum(checksum: string | null, file: Script): Script {
  const digest = parseDigest(checksum);
  return digest === undefined ? raw("") : lines([script`c3x_digest=${digest}`, verifyDigest(file)]);
}

const verifyDigest = (file: Script): Script => script`case \${#c3x_digest} in
${lines(Object.entries(algorithms).map(([digits, name]) => script`  ${digits}) c3x_algorithm=${name} ;;`))}
  *) c3x_fail 'the file at checksum_url has no checksum for the file name in url' ;;
esac
c3x_actual=$("\${c3x_algorithm}sum" <${file}) || exit
if [ "\${c3x_actual%% *}" != "$c3x_digest" ]; then
  printf '%s\n' 'the checksum does not match, so the download was discarded' "expected $c3x_algorithm:$c3x_digest" "found    $c3x_algorithm:\${c3x_actual%% *}" >&2
  exit 65
fi`;

const getOrigin = (url: string): string => url.split("/", 3).join("/");

/**
 * Returns a script that downloads one URL. curl reads the URL and headers from its standard input, so that they do not
 * appear in `ps`.
 */
function downloadUrl(settings: DownloadRequest, url: string, file: Script): Script {
  const { authorization = null } = settings;
  const all = [
    ...knownEntries(settings.headers),
    ...knownEntries(settings.secret_headers),
    ...(authorization === null ? [] : [["Authorization", authorization]]),
  ];
  const headers = getOrigin(url) === getOrigin(settings.url) ? all : [];
  const configuration = headers.map((header) => formatCurlOption("header", header.join(": ")));
  return lines([
    ...(headers.length > 0 || typeof settings.proxy_login === "string" ? [raw("c3x_need curl")] : []),
    script`c3x_get ${url} ${configuration.join("\n")} ${file} ${getOrigin(url)}`,
  ]);
}

const formatCurlOption = (name: string, value: string): string =>
  `${name} = "${value.replace(/["\\]/g, "\\$&")}"`;

function fetchFunctions(settings: DownloadRequest): Script {
  const { proxy = null, proxy_login: login = null } = settings;
  // curl decodes percent escapes in the login.
  const proxyOption = login === null ? "" : formatCurlOption("proxy-user", login.replaceAll("%", "%25"));
  return script`${proxy === null ? raw("") : script`export http_proxy=${proxy} https_proxy=${proxy} ftp_proxy=${proxy}`}
c3x_ca=${settings.ca_file ?? ""} c3x_pinned=${parseDigest(settings.checksum) ?? ""}
c3x_max_attempts=${settings.attempts ?? defaultAttempts} c3x_proxy_login=${proxyOption}
${raw(fetchLibrary)}`;
}

/**
 * An awk program that finds the checksum for a URL in a checksum file. It accepts the formats of sha256sum(1)
 * (`HEX  NAME`, `HEX *NAME` and `SHA256 (NAME) = HEX`) and openssl-dgst(1) (`SHA256(NAME)= HEX`). A first line without
 * a name matches any file. If a file name occurs in several directories, the line that matches the longest suffix of
 * the URL's path is used.
 */
const findChecksumProgram = String.raw`BEGIN { depth = split(ENVIRON["c3x_path"], wanted, "/") }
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
 * Returns a script that sets `c3x_digest` to the URL's checksum in a checksum file, or to an empty string if the file
 * has no matching line.
 *
 * @param list the path of the checksum file, as a shell word
 */
export const lookUpChecksum = (url: string, list: Script): Script =>
  script`c3x_digest=$(c3x_path=${percentDecode(url.replace(/[?#].*/, "")).replaceAll("\0", "")} awk ${findChecksumProgram} <${list})`;
