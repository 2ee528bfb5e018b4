/**
 * @module Defines `conn3x_hostname`, which sets the host name in the kernel and in `/etc/hostname`. See hostname(5).
 *
 * It avoids these problems of similar tools:
 * - The tool requires D-Bus or works only on a list of known distributions.
 * - Only one of the two names is compared.
 * - cloud-init reverts the name at the next boot without any warning.
 *
 * Reported in ansible/ansible#25543, #85069.
 */

import {
  claimWholeFile,
  defineStep,
  defineSystemQuery,
  definiteValue,
  driftedValues,
  getFileText,
  ignored,
  liveSetting,
  matching,
  type Operation,
  quickScript,
  reachConfiguration,
  reportReadFailure,
  script,
  string,
  systemFile,
  type TextFile,
  withEntry,
  writeText,
} from "../../framework/index.ts";
import { checkNameLookup } from "./lookup-check.ts";

const path = "/etc/hostname";

const hostnameSettings = {
  name: string({
    required: true,
    observed: true,
    description: "The host name, either as a short name or as a fully qualified domain name.",
    check: matching(
      /^(?=.{1,64}$)(?!-)[a-z\d-]{1,63}(?<!-)(?:\.(?!-)[a-z\d-]+(?<!-))*$/i,
      "a host name of up to 64 characters, with dot-separated labels of letters, digits and hyphens that do not start or end with a hyphen",
    ),
  }),
  live: liveSetting(
    "Whether to set the name in the running kernel. If false, Conn3x only writes `/etc/hostname`.",
  ),
};

export interface HostnameFacts {
  readonly file: TextFile;
  readonly stored: string;
  readonly live: string | undefined;
  readonly isSetByCloudInit: boolean;
}

const isName = (line: string): boolean => /^\s*[^#\s]/.test(line);

const hostnameFacts = defineSystemQuery<HostnameFacts, string, unknown>({
  subject: () => "",
  files: () => [path],
  buildScript: () => script`c3x_show /proc/sys/kernel/hostname
if ! [ -e /etc/cloud/cloud-init.disabled ]; then
  for file in /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg; do
    [ -r "$file" ] || continue
    while read -r key value || [ -n "$key" ]; do
      if [ "$key" = preserve_hostname: ]; then c3x_section preserve "$value"; fi
    done <"$file"
  done
fi`,
  facts: ([file], sections) => ({
    file: file!,
    stored: getFileText(file!).split("\n").find(isName)?.trim() ?? "",
    live: sections.get("/proc/sys/kernel/hostname")?.trim(),
    isSetByCloudInit: /^false/i.test(sections.get("preserve") ?? ""),
  }),
});

export const hostnameKind = defineStep({
  name: "hostname",
  description:
    "Sets the host name, both immediately and for future boots. Removing the step does not change the name. This step does not edit `/etc/hosts`, so add the name with a `hosts_entry` step first. The plan warns if `sudo` would otherwise hang while it looks up the name.",
  example: `step "name" {
  hostname {
    name = "\${host.name}.example.org"
  }
}`,
  settings: hostnameSettings,
  awaitsHost: true,
  occupies: {
    id: { from: [], format: () => "hostname" },
    paths: [path],
    lock: () => path,
    reach: reachConfiguration,
    claims: ({ settings }) => [
      { key: ["host name:"], role: "sets", value: definiteValue(settings.name), setting: "name" },
      ...claimWholeFile(path, "hostname", { setting: "name" }),
    ],
  },
  read: {
    query: hostnameFacts,
    values: ({ settings, facts }) =>
      driftedValues(
        hostnameSettings,
        settings,
        { name: facts.stored },
        { name: settings.live ? facts.live : undefined },
      ),
    onFailure: reportReadFailure("host name"),
  },
  plan: {
    checkRelated({ planned: { name, live }, facts }) {
      const renamesNow = live === true && typeof name === "string" && name !== facts.live;
      return renamesNow ? checkNameLookup(name) : undefined;
    },
    sideEffects: ({ known, facts }) =>
      known && facts.isSetByCloudInit
        ? { text: ["may be reverted by cloud-init at boot unless you set preserve_hostname: true"] }
        : undefined,
  },
  apply: ({ desired, facts }) => (desired.name === ignored ? [] : setName(desired.name, desired.live, facts)),
  import: { parse: () => ({}) },
  display: { title: () => "" },
});

function setName(name: string, isLive: boolean, { file, stored, live }: HostnameFacts): readonly Operation[] {
  // Both methods are needed, because minimal systems have no hostname(1) and /proc/sys is read-only in a container.
  const setLive = script`if command -v hostname >/dev/null; then hostname ${name}; else printf '%s\n' ${name} >/proc/sys/kernel/hostname; fi`;
  return [
    ...(!isLive || live === name ? [] : [quickScript("set the host name", setLive)]),
    ...(stored === name ? [] : writeText(file, withEntry(file, isName, name), systemFile(path))),
  ];
}
