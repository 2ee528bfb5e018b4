/** @module Finds a file, such as one from cloud-init, that a network manager prefers to a managed one (guarantee G2). */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { raw, type Script, script } from "../../host/shell/script.ts";
import { pathKey } from "../../model/key.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { excerpt } from "./drift-descriptions.ts";
import netplanLibrary from "./netplan.sh";
import outrankingLibrary from "./outranking-network-file.sh";
import { warningAt } from "./setting-diagnostics.ts";

interface Ranking {
  readonly paths: RegExp;
  /** The shell function that finds the other file. */
  readonly find: string;
  /** Completes a sentence that starts with the other file, and gives the next step. */
  readonly explain: (other: string) => string;
}

const firstMatch =
  "configures the interface instead of this file, because systemd-networkd uses the first match.";

function explainNetplanRank(other: string): string {
  if (other.endsWith(".yaml"))
    return "overrides a value of this file, because netplan reads it later. Give this file a name that sorts after it, or remove the other file.";
  const id = /^\/run\/systemd\/network\/10-netplan-(.+)\.network$/.exec(other)?.[1];
  if (id === undefined)
    return `${firstMatch} Remove the other file, or give it a name that sorts after "10-netplan".`;
  return `${firstMatch} netplan generates it from the definition with the ID "${excerpt(id)}". Use that ID in this file, or remove that definition.`;
}

const rankings: readonly Ranking[] = [
  {
    paths: /^\/etc\/netplan\/[^/]+\.yaml$/,
    find: "c3x_outrank_netplan",
    explain: explainNetplanRank,
  },
  {
    paths: /^\/etc\/systemd\/network\/[^/]+\.network$/,
    find: "c3x_outrank_networkd",
    explain: () => `${firstMatch} Give this file a name that sorts before it, or remove the other file.`,
  },
  {
    paths: /^\/etc\/(?:NetworkManager\/system-connections\/|sysconfig\/network-scripts\/ifcfg-)[^/]+$/,
    find: "c3x_outrank_profile",
    explain: () =>
      "has a higher autoconnect-priority, so NetworkManager activates it instead of this profile at the next boot. Raise the priority of this profile, up to 999, or remove the other file.",
  },
];

const findRanking = (path: string): Ranking | undefined =>
  rankings.find(({ paths }) => paths.test(removeExtraSlashes(path)));

/** Returns a script that prints the outranking file, if there is one, or undefined if no network manager ranks the path. */
export function queryOutrankingFile(path: string): Script | undefined {
  const ranking = findRanking(path);
  if (ranking === undefined) return undefined;
  return script`(${raw(netplanLibrary)}
${raw(outrankingLibrary)}
${ranking.find} ${removeExtraSlashes(path)}
) 2>/dev/null </dev/null | head -n 1`;
}

/** Returns a warning if {@link queryOutrankingFile} has found another file. */
export function warnOfOutrankingFile(path: string, other: string | undefined): readonly Diagnostic[] {
  if (!other) return [];
  const detail = `${excerpt(other)} ${findRanking(path)!.explain(other)}`;
  const warning = warningAt("path", "network-file-overridden", "Another file overrides this one", detail);
  return [{ ...warning, key: pathKey(other) }];
}
