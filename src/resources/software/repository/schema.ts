/** @module Declares the settings of `conn3x_repository`. */

import {
  allOf,
  bool,
  each,
  entries,
  matching,
  onRemove,
  rejectLineBreaks,
  rejectUrlCredentials,
  renderedText,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { checkChecksum, checkUrl } from "../download/fetch.ts";
import { listLocalSources } from "./list-local-sources.ts";

/** The settings, other than `name`, that the repository file is rendered from. */
export const definitionSettings = [
  "url",
  "suites",
  "components",
  "architectures",
  "trusted",
  "options",
] as const;
export const keySettings = ["key", "key_url", "key_checksum", "key_name"] as const;

/**
 * Validates suites, components and architectures. apt appends them to the URL, so `..` would select a repository other
 * than the one at `url`.
 */
const checkAptWords = each(
  allOf(
    matching(/^[^\s#]+$/, "a single word"),
    matching(
      /^(?!(?:.*(?:\/|%2f))?(?:\.|%2e){2}(?:\/|%2f|$))/i,
      'a path relative to the repository URL that does not contain ".."',
    ),
  ),
);
const checkFileName = matching(
  /^[A-Za-z0-9][\w.-]*$/,
  "a name that contains only letters, digits, dots, dashes and underscores (apt ignores files with other names)",
);

export type RepositorySettings = typeof repositorySettings;

export const repositorySettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name of the repository. It also determines the name of its file: `/etc/apt/sources.list.d/NAME.sources`, `/etc/yum.repos.d/NAME.repo`, `/etc/zypp/repos.d/NAME.repo` or `/etc/apk/repositories.d/NAME.list`.",
    check: checkFileName,
  }),
  url: string({
    hostPath: { role: "executed", select: listLocalSources },
    required: true,
    inheritsHostValue: true,
    description:
      "The base URL of the repository. Package manager variables such as `$releasever` are written to the file unchanged.",
    check: (url, show) =>
      rejectUrlCredentials(
        url,
        "the repository file is world-readable. Store the credentials in the package manager's credentials file instead",
      ) ??
      matching(
        /^[a-z][a-z0-9+]*:\/\S+$/,
        "a single URL (use suites and components for the other parts of a deb line)",
      )(url, show),
  }),
  suites: stringList({
    optional: true,
    inheritsHostValue: true,
    description:
      'The suites to use, such as `["bookworm"]`. For a flat repository, use a path with a trailing slash, such as `["./"]`. Only apt uses it, and requires it.',
    check: checkAptWords,
  }),
  components: stringList({
    optional: true,
    inheritsHostValue: true,
    description:
      'The components to use. It applies only to apt. Defaults to `["main"]`, or to no components for a flat repository.',
    check: checkAptWords,
  }),
  architectures: stringList({
    optional: true,
    inheritsHostValue: true,
    description:
      "The architectures for which package lists are downloaded. It applies only to apt. Defaults to the architectures that are configured on the host.",
    check: checkAptWords,
  }),
  key: string({
    optional: true,
    oneOf: "key",
    inheritsHostValue: true,
    description:
      "The public signing key, in ASCII-armored OpenPGP format, or in PEM format for apk. If no key is set, the repository is verified with the keys that the host already trusts.",
    check: (key) =>
      /-----BEGIN (PGP )?PUBLIC KEY/.test(key) && !key.includes("PRIVATE KEY")
        ? undefined
        : "must be a public key in the format that gpg --export --armor prints. To download the key from a URL, use key_url instead",
  }),
  key_url: string({
    optional: true,
    oneOf: "key",
    inheritsHostValue: true,
    description:
      "The URL from which the host downloads the signing key, which may be ASCII-armored or binary. The host needs curl or wget, but not gpg.",
    check: (url, show) => checkUrl(url, show, "set key to the content of the key instead"),
  }),
  key_checksum: string({
    optional: true,
    inheritsHostValue: true,
    description:
      "The expected checksum of the file at `key_url`, in the form `sha256:HEX`. It is required unless the URL starts with `https://`.",
    check: checkChecksum,
  }),
  key_name: string({
    optional: true,
    inheritsHostValue: true,
    description:
      "The name of the key file in `/etc/apk/keys`. It must match the key name in the repository's signatures. This setting applies only to apk, which requires it if a key is set.",
    check: matching(/^\w[\w.@+-]*$/, "a file name"),
  }),
  enabled: bool({
    optional: true,
    observed: true,
    default: true,
    inheritsHostValue: true,
    description: "Whether the package manager uses the repository. Defaults to `true`.",
  }),
  trusted: bool({
    optional: true,
    default: false,
    inheritsHostValue: true,
    description:
      "Whether to disable signature verification for the repository. If this is `true`, a repository that is stored on the host must be writable only by trusted users. apk does not support it. Defaults to `false`.",
  }),
  options: stringMap({
    optional: true,
    inheritsHostValue: true,
    description:
      'Additional fields for the repository file, such as `{ Types = "deb deb-src" }` or `{ priority = 10 }`. They override generated fields with the same name, and an empty value omits the field. apk does not support it.',
    check: entries(
      matching(/^(?!enabled$)[A-Za-z][\w-]*$/i, 'a field name other than "enabled"'),
      rejectLineBreaks,
    ),
  }),
  update_cache: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to verify a change by downloading the repository's index. With apt, every plan also downloads the release file, and warns if the vendor has changed its signing key or release information such as `Origin`. Defaults to `true`.",
  }),
  accept_release: stringMap({
    optional: true,
    observed: true,
    description:
      'The new release information that apt may accept, such as `{ Origin = "Example Inc." }`. apt rejects a repository whose `Origin`, `Label` or `Codename` has changed, and the warning in the plan shows the value to set.',
  }),
  manager: string({ computed: true, observed: true, description: "The host's package manager." }),
  rendered: { ...renderedText(definitionSettings), inheritsHostValue: true } as const,
  key_sha256: string({
    computed: true,
    observed: true,
    follows: ["key", "key_url"],
    concealed: true,
    inheritsHostValue: true,
    description: "The SHA-256 checksum of the key file, or null if no key is set.",
  }),
  on_remove: onRemove,
};
