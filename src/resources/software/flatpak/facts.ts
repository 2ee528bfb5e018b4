/**
 * @module What Flatpak has installed, and its remotes: flatpak-list(1), flatpak-remote(5).
 */

import { script } from "../../../host/shell/script.ts";
import type { FactQuery } from "../../framework/reading.ts";
import { askSections, parseSections } from "../../framework/sections.ts";
import { rowsOf } from "../../framework/tool-output.ts";
import type { Planned } from "../../framework/typed-settings.ts";
import type { FlatpakSettings } from "./schema.ts";

export interface InstalledRef {
  /** `ID/ARCHITECTURE/BRANCH` */
  readonly ref: string;
  readonly remote: string;
  readonly commit: string;
}

export interface FlatpakFacts {
  readonly hasFlatpak: boolean;
  /** Every installed branch that the name stands for. */
  readonly installed: readonly InstalledRef[];
  readonly remotes: readonly string[];
}

/** `flatpak list` shortens commits: the link `active` has all digits. It would also create an installation that is missing. */
const question = script`if c3x_has flatpak; then
  c3x_section flatpak
  if [ -f /var/lib/flatpak/repo/config ]; then
    list=$(LC_ALL=C flatpak list --system --all --columns=ref:f,origin:f) || exit
    c3x_section list "$list"
    while read -r line; do
      case $line in '[remote "'*) line=\${line#*\"}; c3x_section remote "\${line%\"*}" ;; esac
    done </var/lib/flatpak/repo/config
    for f in /var/lib/flatpak/app/*/*/*/active /var/lib/flatpak/runtime/*/*/*/active; do
      ! cd -P "$f" 2>/dev/null || c3x_section "\${f#/var/lib/flatpak/*/}" "\${PWD##*/}"
    done
  fi
  for f in /etc/flatpak/remotes.d/*.flatpakrepo; do [ ! -f "$f" ] || { f=\${f##*/}; c3x_section remote "\${f%.*}"; }; done
fi`;

export const flatpakFacts: FactQuery<FlatpakFacts, string, Planned<FlatpakSettings>> = {
  subject: ({ name }) => name,
  ask: () => askSections(question),
  parse(stdout, names) {
    const record = parseSections(stdout);
    const all = rowsOf(record.get("list")).map((line) => {
      const [ref = "", remote = ""] = line.split("\t");
      return { ref, remote, commit: (record.get(`${ref}/active`) ?? "").slice(0, 64) };
    });
    const host = { hasFlatpak: record.has("flatpak"), remotes: [...new Set(record.all("remote"))] };
    return names.map((name) => {
      const [id, branch] = name.split("//");
      const installed = all.filter(
        ({ ref }) => ref.startsWith(`${id}/`) && (branch === undefined || ref.endsWith(`/${branch}`)),
      );
      return { state: "present", facts: { ...host, installed } };
    });
  },
};
