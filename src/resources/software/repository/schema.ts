/**
 * @module Settings of `conn3x_repository`.
 */
import {
  allOf,
  bool,
  each,
  entries,
  matching,
  oneLine,
  onRemove,
  renderedText,
  string,
  stringList,
  stringMap,
  withoutPassword,
} from "../../framework/index.ts";
import { checkChecksum, checkUrl } from "../download/fetch.ts";

/** The settings that the definition is rendered from, in addition to the name. */
export const definitionSettings = [
  "url",
  "suites",
  "components",
  "architectures",
  "trusted",
  "options",
] as const;
export const keySettings = ["key", "key_url", "key_checksum", "key_name"] as const;

/** apt appends these words to the URL, so `..` would select a repository other than the one at `url`. */
const words = each(
  allOf(
    matching(/^[^\s#]+$/, "one word"),
    matching(/^(?!(?:.*(?:\/|%2f))?(?:\.|%2e){2}(?:\/|%2f|$))/i, 'a path below url, without ".."'),
  ),
);
const fileName = matching(
  /^[A-Za-z0-9][\w.-]*$/,
  "letters, digits, dots, dashes and underscores: apt ignores files with other names",
);

export type RepositorySettings = typeof repositorySettings;

export const repositorySettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "Name of the repository and its file: `/etc/apt/sources.list.d/NAME.sources`, `/etc/yum.repos.d/NAME.repo`, `/etc/zypp/repos.d/NAME.repo` or `/etc/apk/repositories.d/NAME.list`.",
    check: fileName,
  }),
  url: string({
    required: true,
    inheritsHostValue: true,
    description: "Base URL. Variables of the package manager, such as `$releasever`, stay as they are.",
    check: (url, show) =>
      withoutPassword(
        url,
        "the file is readable by all. Put it into the package manager's file of credentials",
      ) ??
      matching(
        /^[a-z][a-z0-9+]*:\/\S+$/,
        "a URL alone: the rest of a deb line goes into suites and components",
      )(url, show),
  }),
  suites: stringList({
    optional: true,
    inheritsHostValue: true,
    description:
      'apt, required there: `["bookworm"]`, or for a flat repository a path with a slash at its end: `["./"]`.',
    check: words,
  }),
  components: stringList({
    optional: true,
    inheritsHostValue: true,
    description: 'apt: default `["main"]`, and none for a flat repository.',
    check: words,
  }),
  architectures: stringList({
    optional: true,
    inheritsHostValue: true,
    description: "apt: architectures to fetch. Default: those of the host.",
    check: words,
  }),
  key: string({
    optional: true,
    oneOf: "key",
    inheritsHostValue: true,
    description:
      "The public signing key, ASCII-armored OpenPGP; for apk PEM. Without a key, those that the host trusts count.",
    check: (key) =>
      /-----BEGIN (PGP )?PUBLIC KEY/.test(key) && !key.includes("PRIVATE KEY")
        ? undefined
        : "must be the text of a public key, as gpg --export --armor prints it; a URL goes into key_url",
  }),
  key_url: string({
    optional: true,
    oneOf: "key",
    inheritsHostValue: true,
    description: "Where the host downloads the key, armored or binary. It needs curl or wget, but no gpg.",
    check: (url, show) => checkUrl(url, show, "give the key itself, as key"),
  }),
  key_checksum: string({
    optional: true,
    inheritsHostValue: true,
    description:
      "What the file at `key_url` must hash to: `sha256:HEX`. Required unless the URL is `https://`.",
    check: checkChecksum,
  }),
  key_name: string({
    optional: true,
    inheritsHostValue: true,
    description:
      "apk, required there with a key: the name of its file in `/etc/apk/keys`, which must be the one that the signatures name.",
    check: matching(/^\w[\w.@+-]*$/, "a file name"),
  }),
  enabled: bool({
    optional: true,
    observed: true,
    default: true,
    inheritsHostValue: true,
    description: "Whether the package manager uses it. Default true.",
  }),
  trusted: bool({
    optional: true,
    default: false,
    inheritsHostValue: true,
    description:
      "True turns the verification of signatures off. A repository on the host must then be writable only by root. Not with apk. Default false.",
  }),
  options: stringMap({
    optional: true,
    inheritsHostValue: true,
    description:
      'Further fields, which replace those of the same name: `{ Types = "deb deb-src" }`, `{ priority = 10 }`. An empty value leaves a field out. Not with apk.',
    check: entries(
      matching(/^(?!enabled$)[A-Za-z][\w-]*$/i, "the name of a field other than enabled"),
      oneLine,
    ),
  }),
  update_cache: bool({
    optional: true,
    hostEffect: false,
    description: "Whether a change is tried by fetching the index. Default true.",
  }),
  manager: string({ computed: true, observed: true, description: "The host's package manager." }),
  rendered: { ...renderedText(definitionSettings), inheritsHostValue: true } as const,
  key_sha256: string({
    computed: true,
    observed: true,
    follows: ["key", "key_url"],
    inheritsHostValue: true,
    description: "SHA-256 of the key's file; null without one.",
  }),
  on_remove: onRemove,
};
