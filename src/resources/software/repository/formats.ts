/**
 * @module Implements the repository file format of each package manager. See "DEB822-STYLE FORMAT" in sources.list(5),
 * "Repo Options" in dnf.conf(5), "GPG checks" in zypper(8), and apk-repositories(5).
 */

import {
  type Diagnostic,
  knownEntries,
  type Planned,
  persistentErrorAt,
  raw,
  type Script,
  type Settings,
  script,
} from "../../framework/index.ts";
import type { definitionSettings, keySettings, RepositorySettings } from "./schema.ts";

type ResolvedRepositorySettings = Settings<RepositorySettings>;

/** The settings that determine the paths of a repository's files. */
type RepositoryFileNameSettings = Pick<ResolvedRepositorySettings, "name" | "key_name">;

/** The settings that determine the content of a repository's `.sources`, `.repo` or `.list` file. */
export type RepositoryFileContentSettings = Pick<
  ResolvedRepositorySettings,
  "name" | (typeof definitionSettings | typeof keySettings)[number]
>;

/** Describes how one package manager stores, activates and verifies a repository. */
export interface RepositoryFileFormat {
  readonly path: (settings: RepositoryFileNameSettings) => string;
  readonly keyPath: (settings: RepositoryFileNameSettings) => string;
  /**
   * Renders the repository file without its `enabled` field. That field is added separately, so that drift in `enabled`
   * can be ignored independently of the rest of the file.
   */
  readonly render: (settings: RepositoryFileContentSettings) => string;
  readonly addEnabledFlag: (definition: string, enabled: boolean) => string;
  readonly removeEnabledFlag: (text: string) => string;
  /** Matches the content of a repository file if the repository is disabled. */
  readonly disabled: RegExp;
  /**
   * Returns errors for settings that this package manager does not support, and for required settings that are missing.
   * It runs at plan time, so some values may be unknown.
   */
  readonly check?: (
    planned: Pick<Planned<RepositorySettings>, keyof RepositoryFileContentSettings>,
  ) => readonly Diagnostic[];
  /**
   * Returns a script that makes the package manager load the new repository file and key. Like `refresh`, it can call
   * the shell helpers in `PackageManager.functions`.
   */
  readonly activate?: (settings: RepositoryFileContentSettings) => Script;
  /** Returns a script that fetches only this repository's index, and fails if the index is unusable. */
  readonly refresh: (settings: RepositoryFileContentSettings) => Script;
}

export const hasKey = ({
  key,
  key_url: url,
}: Pick<Planned<RepositorySettings>, "key" | "key_url">): boolean => key !== null || url !== null;

/** Renders the generated fields, overridden by the user's `options`. Field names are case-insensitive. */
function renderFields(
  settings: RepositoryFileContentSettings,
  separator: string,
  generatedFields: Readonly<Record<string, string>>,
): string {
  const all = [...Object.entries(generatedFields), ...knownEntries(settings.options)];
  const fields = new Map(
    all.map(([name, value]) => [name.toLowerCase(), value === "" ? "" : `${name}${separator}${value}\n`]),
  );
  return [...fields.values()].join("");
}

/** Checks whether an apt suite is the path of a flat repository. */
export const isFlatSuite = (suite: string): boolean => suite.endsWith("/");

const apt: RepositoryFileFormat = {
  path: ({ name }) => `/etc/apt/sources.list.d/${name}.sources`,
  keyPath: ({ name }) => `/etc/apt/keyrings/${name}.asc`,
  render: (settings) =>
    renderFields(settings, ": ", {
      Types: "deb",
      URIs: settings.url,
      Suites: settings.suites?.join(" ") ?? "",
      Components: settings.components?.join(" ") || (settings.suites?.some(isFlatSuite) ? "" : "main"),
      Architectures: settings.architectures?.join(" ") ?? "",
      "Signed-By": hasKey(settings) ? apt.keyPath(settings) : "",
      Trusted: settings.trusted ? "yes" : "",
    }),
  addEnabledFlag: (definition, enabled) => `${definition}Enabled: ${enabled ? "yes" : "no"}\n`,
  removeEnabledFlag: (text) => text.replace(/^Enabled:.*\n?/im, ""),
  disabled: /^Enabled:\s*(no|false|off|0)\s*$/im,
  check: ({ suites }) =>
    suites === null || (Array.isArray(suites) && suites.length === 0)
      ? [
          persistentErrorAt(
            "suites",
            "missing-argument",
            "Missing suites",
            'The host uses apt, which requires the suites setting. Set it to a value such as ["bookworm"], or to ["./"] for a flat repository.',
          ),
        ]
      : [],
  // Make apt parse all sources, to catch a conflict with another source. Such a conflict would break every later apt
  // command.
  activate: () =>
    raw(
      "c3x_try apt-get -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= indextargets --no-release-info",
    ),
  // Fetch the index into an empty temporary directory. If apt already had the same index cached, it would not verify it
  // against the new key.
  refresh: (settings) => script`mkdir -m 755 "$c3x_scratch/lists" && chmod 711 "$c3x_scratch" &&
c3x_apt -o ${`Dir::Etc::sourcelist=${apt.path(settings)}`} -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$c3x_scratch/lists" \
  -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o APT::Update::Error-Mode=any update &&
case $c3x_out in *"doesn't have the component"* | *'Failed to fetch'*) c3x_print_output "$c3x_out"; false ;; esac`,
};

const rpmKeyPath = ({ name }: RepositoryFileNameSettings): string => `/etc/pki/rpm-gpg/RPM-GPG-KEY-${name}`;

const rpmFormat = (
  directory: string,
  extraFields: Readonly<Record<string, string>>,
): Omit<RepositoryFileFormat, "refresh"> => ({
  path: ({ name }) => `${directory}/${name}.repo`,
  keyPath: rpmKeyPath,
  render: (settings) =>
    `[${settings.name}]\n${renderFields(settings, "=", {
      name: settings.name,
      baseurl: settings.url,
      ...extraFields,
      gpgcheck: settings.trusted ? "0" : "1",
      gpgkey: hasKey(settings) ? `file://${rpmKeyPath(settings)}` : "",
    })}`,
  addEnabledFlag: (definition, enabled) => `${definition}enabled=${enabled ? 1 : 0}\n`,
  removeEnabledFlag: (text) => text.replace(/^enabled\s*=.*\n?/im, ""),
  disabled: /^enabled\s*=\s*(no|false|off|0)\s*$/im,
  check: ({ url }) =>
    typeof url === "string" && url.includes(",")
      ? [
          persistentErrorAt(
            "url",
            "comma-in-repository-url",
            "URL contains a comma",
            "The host's package manager treats commas as URL separators. Encode a literal comma as %2C. To use multiple URLs, set baseurl in options.",
          ),
        ]
      : [],
});

const dnf: RepositoryFileFormat = {
  ...rpmFormat("/etc/yum.repos.d", {}),
  refresh: ({ name }) =>
    script`c3x_dnf -q ${["--disablerepo=*", `--enablerepo=${name}`, ...["skip_if_unavailable", "metadata_expire"].map((option) => `--setopt=${name}.${option}=0`)]} makecache`,
};

const zypper: RepositoryFileFormat = {
  // Set `type` explicitly. Otherwise zypper detects the repository type and rewrites the file.
  ...rpmFormat("/etc/zypp/repos.d", { type: "rpm-md", autorefresh: "1" }),
  // Import the configured key explicitly, because --gpg-auto-import-keys would trust any key that the server offers.
  activate: (settings) =>
    hasKey(settings) ? script`c3x_try rpm --import ${rpmKeyPath(settings)}` : raw(":"),
  refresh: ({ name }) => script`c3x_zypper refresh --force --repo ${name}`,
};

const apk: RepositoryFileFormat = {
  path: ({ name }) => `/etc/apk/repositories.d/${name}.list`,
  keyPath: ({ name, key_name: keyName }) => `/etc/apk/keys/${keyName ?? name}`,
  render: ({ url }) => `${url}\n`,
  addEnabledFlag: (definition, enabled) => (enabled ? definition : `#${definition}`),
  removeEnabledFlag: (text) => text.replace(/^#/, ""),
  disabled: /^#/,
  check: (settings) => [
    ...(settings.trusted === true
      ? [
          persistentErrorAt(
            "trusted",
            "unsupported-apk-setting",
            "Unsupported setting for apk",
            "The host uses apk, which cannot disable signature verification for a single repository. Remove trusted, and set key instead.",
          ),
        ]
      : []),
    ...(knownEntries(settings.options).length > 0
      ? [
          persistentErrorAt(
            "options",
            "unsupported-apk-setting",
            "Unsupported setting for apk",
            "The host uses apk, which does not support repository options. Remove the options setting.",
          ),
        ]
      : []),
    ...(hasKey(settings) && settings.key_name === null
      ? [
          persistentErrorAt(
            "key_name",
            "missing-argument",
            "Missing key name",
            'The host uses apk, which finds a signing key by its file name. Set key_name to a value such as "vendor.rsa.pub".',
          ),
        ]
      : []),
  ],
  refresh: (settings) => script`c3x_apk --repositories-file ${apk.path(settings)} update &&
case $c3x_out in *ERROR:* | *WARNING:*) c3x_print_output "$c3x_out"; false ;; esac`,
};

/** The repository formats, keyed by the name of the package manager. */
export const formats: ReadonlyMap<string, RepositoryFileFormat> = new Map(
  Object.entries({ apt, dnf, yum: dnf, zypper, apk }),
);
