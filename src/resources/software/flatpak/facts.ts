/** @module Reads the installed Flatpak refs and the configured remotes. See flatpak-list(1) and flatpak-remote(5). */

import {
  buildSectionsScript,
  type FactQuery,
  type Planned,
  parseSections,
  raw,
  splitNonEmptyLines,
} from "../../framework/index.ts";
import listInstalledScript from "./list-installed.sh";
import type { FlatpakSettings } from "./schema.ts";

export interface InstalledFlatpakRef {
  /** The full ref, in the form `ID/ARCHITECTURE/BRANCH`. */
  readonly ref: string;
  readonly remote: string;
  readonly commit: string;
}

export interface FlatpakFacts {
  readonly hasFlatpak: boolean;
  /** All installed branches that match the configured name. */
  readonly installed: readonly InstalledFlatpakRef[];
  readonly remotes: readonly string[];
}

export const flatpakFacts: FactQuery<FlatpakFacts, string, Planned<FlatpakSettings>> = {
  subject: ({ name }) => name,
  buildScript: () => buildSectionsScript(raw(listInstalledScript)),
  parse(stdout, names) {
    const record = parseSections(stdout);
    const all = splitNonEmptyLines(record.get("list")).map((line) => {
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
