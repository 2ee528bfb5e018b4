/**
 * @module Packages of Debian and what descends from it.
 */
import { raw } from "../../../../host/shell/script.ts";
import type { PackageManager } from "../manager.ts";
import { askInstalled, askMore, parseInstalled, parseMore } from "./query.ts";
import { functions, hold, keep, lists, lock, repair, transaction, unhold } from "./scripts.ts";

export const apt: PackageManager = {
  name: "apt",
  allNames: raw("c3x_view apt-cache pkgnames"),
  ask: askInstalled,
  parse: parseInstalled,
  askMore,
  parseMore,
  lock,
  functions,
  repair,
  lists,
  transaction,
  hold,
  unhold,
  keep,
};
