/**
 * @module How each package manager defines a repository: sources.list(5) "DEB822-STYLE FORMAT", dnf.conf(5) "Repo Options",
 * zypper(8) "GPG checks", apk-repositories(5).
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { raw, type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { lastingObstacle } from "../../framework/obstacles.ts";
import { entriesOf, stringsOf } from "../../framework/plain-settings.ts";

export interface RepositoryFormat {
  readonly path: (object: PlainObject) => string;
  readonly keyPath: (object: PlainObject) => string;
  /** The definition without its switch, which somebody else may own. */
  readonly render: (object: PlainObject) => string;
  readonly withSwitch: (definition: string, enabled: boolean) => string;
  readonly withoutSwitch: (text: string) => string;
  /** Matches a definition that is turned off. */
  readonly disabled: RegExp;
  /** What this manager cannot do with the settings, some of which may be unknown. */
  readonly check?: (object: PlainObject) => readonly Diagnostic[];
  /** Makes the manager accept the files that were written. Scripts run after the manager's `functions`. */
  readonly activate?: (object: PlainObject) => Script;
  /** Fetches the index of this repository alone, and fails if it cannot be used. */
  readonly refresh: (object: PlainObject) => Script;
}

export const hasKey = ({ key = null, key_url: url = null }: PlainObject): boolean =>
  key !== null || url !== null;

/** The fields with the user's `options` over them; names are not case-sensitive. */
function renderFields(object: PlainObject, separator: string, own: Readonly<Record<string, string>>): string {
  const all = [...Object.entries(own), ...entriesOf(object.options)];
  const fields = new Map(
    all.map(([name, value]) => [name.toLowerCase(), value === "" ? "" : `${name}${separator}${value}\n`]),
  );
  return [...fields.values()].join("");
}

export const isFlat = (suite: string): boolean => suite.endsWith("/");

const apt: RepositoryFormat = {
  path: ({ name }) => `/etc/apt/sources.list.d/${String(name)}.sources`,
  keyPath: ({ name }) => `/etc/apt/keyrings/${String(name)}.asc`,
  render: (object) =>
    renderFields(object, ": ", {
      Types: "deb",
      URIs: String(object.url),
      Suites: stringsOf(object.suites).join(" "),
      Components:
        stringsOf(object.components).join(" ") || (stringsOf(object.suites).some(isFlat) ? "" : "main"),
      Architectures: stringsOf(object.architectures).join(" "),
      "Signed-By": hasKey(object) ? apt.keyPath(object) : "",
      Trusted: object.trusted === true ? "yes" : "",
    }),
  withSwitch: (definition, enabled) => `${definition}Enabled: ${enabled ? "yes" : "no"}\n`,
  withoutSwitch: (text) => text.replace(/^Enabled:.*\n?/im, ""),
  disabled: /^Enabled:\s*(no|false|off|0)\s*$/im,
  check: ({ suites }) =>
    suites === null || (Array.isArray(suites) && suites.length === 0)
      ? [
          lastingObstacle(
            "suites",
            "missing-argument",
            "Missing suites",
            'The host uses apt, which needs suites: ["bookworm"], or ["./"] for a flat repository.',
          ),
        ]
      : [],
  // Reads all sources: one that conflicts with another makes every command of apt fail.
  activate: () =>
    raw(
      "c3x_try apt-get -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= indextargets --no-release-info",
    ),
  // Lists of its own: against those that it has, apt would not verify an unchanged index with the new key.
  refresh: (object) => script`mkdir -m 755 "$c3x_scratch/lists" && chmod 711 "$c3x_scratch" &&
c3x_apt -o ${`Dir::Etc::sourcelist=${apt.path(object)}`} -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$c3x_scratch/lists" \
  -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o APT::Update::Error-Mode=any update &&
case $c3x_out in *"doesn't have the component"* | *'Failed to fetch'*) c3x_print_output "$c3x_out"; false ;; esac`,
};

const rpmKeyPath = ({ name }: PlainObject): string => `/etc/pki/rpm-gpg/RPM-GPG-KEY-${String(name)}`;

const rpmFormat = (
  directory: string,
  more: Readonly<Record<string, string>>,
): Omit<RepositoryFormat, "refresh"> => ({
  path: ({ name }) => `${directory}/${String(name)}.repo`,
  keyPath: rpmKeyPath,
  render: (object) =>
    `[${String(object.name)}]\n${renderFields(object, "=", {
      name: String(object.name),
      baseurl: String(object.url),
      ...more,
      gpgcheck: object.trusted === true ? "0" : "1",
      gpgkey: hasKey(object) ? `file://${rpmKeyPath(object)}` : "",
    })}`,
  withSwitch: (definition, enabled) => `${definition}enabled=${enabled ? 1 : 0}\n`,
  withoutSwitch: (text) => text.replace(/^enabled\s*=.*\n?/im, ""),
  disabled: /^enabled\s*=\s*(no|false|off|0)\s*$/im,
  check: ({ url }) =>
    typeof url === "string" && url.includes(",")
      ? [
          lastingObstacle(
            "url",
            "comma-in-repository-url",
            "URL contains a comma",
            "The host's package manager reads a comma as the start of another URL. Write a literal comma as %2C. For several URLs, set baseurl in options.",
          ),
        ]
      : [],
});

const dnf: RepositoryFormat = {
  ...rpmFormat("/etc/yum.repos.d", {}),
  refresh: ({ name }) =>
    script`c3x_dnf ${["--disablerepo=*", `--enablerepo=${String(name)}`, ...["skip_if_unavailable", "metadata_expire"].map((option) => `--setopt=${String(name)}.${option}=0`)]} makecache`,
};

const zypper: RepositoryFormat = {
  // Without a type, zypper probes for one and rewrites the file.
  ...rpmFormat("/etc/zypp/repos.d", { type: "rpm-md", autorefresh: "1" }),
  // --gpg-auto-import-keys would trust whichever key the server offers.
  activate: (object) => (hasKey(object) ? script`c3x_try rpm --import ${rpmKeyPath(object)}` : raw(":")),
  refresh: ({ name }) => script`c3x_zypper refresh --force --repo ${String(name)}`,
};

const apk: RepositoryFormat = {
  path: ({ name }) => `/etc/apk/repositories.d/${String(name)}.list`,
  keyPath: ({ name, key_name: keyName }) => `/etc/apk/keys/${String(keyName ?? name)}`,
  render: ({ url }) => `${String(url)}\n`,
  withSwitch: (definition, enabled) => (enabled ? definition : `#${definition}`),
  withoutSwitch: (text) => text.replace(/^#/, ""),
  disabled: /^#/,
  check: (object) => [
    ...(object.trusted === true
      ? [
          lastingObstacle(
            "trusted",
            "unsupported-apk-setting",
            "Not possible with apk",
            "apk cannot turn signatures off for one repository. Set key instead.",
          ),
        ]
      : []),
    ...(entriesOf(object.options).length > 0
      ? [
          lastingObstacle(
            "options",
            "unsupported-apk-setting",
            "Not possible with apk",
            "Repositories of apk have no options.",
          ),
        ]
      : []),
    ...(hasKey(object) && object.key_name === null
      ? [
          lastingObstacle(
            "key_name",
            "missing-argument",
            "Missing key name",
            'apk finds a key by the name of its file. Set key_name, such as "vendor.rsa.pub".',
          ),
        ]
      : []),
  ],
  refresh: (object) => script`c3x_apk --repositories-file ${apk.path(object)} update &&
case $c3x_out in *ERROR:* | *WARNING:*) c3x_print_output "$c3x_out"; false ;; esac`,
};

/** By the name of the package manager. */
export const formats: ReadonlyMap<string, RepositoryFormat> = new Map(
  Object.entries({ apt, dnf, yum: dnf, zypper, apk }),
);
