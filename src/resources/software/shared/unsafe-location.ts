/**
 * @module Whether a directory that is yet to be filled will be refused for the path to it, so that a plan can tell.
 */
import { isUnsafePath } from "../../../host/shell/failure-reasons.ts";
import { type Script, script } from "../../../host/shell/script.ts";
import { walk } from "../../../host/shell/walk/go.ts";
import type { Found } from "../../framework/reading.ts";
import type { Sections } from "../../framework/sections.ts";

/** Has `walk`. `c3x_report_location DIR` looks at as much of the path as exists, for {@link unsafeLocation}. */
export const reportLocation: Script = script`${walk}
c3x_report_location() (
  c3x_cd "$1"
  case $? in 0) exit ;; 2) c3x_cd_physical "$c3x_reached" && exit ;; esac
  c3x_section refused "$c3x_reason"
)`;

/** Undefined where the path is safe, or was not looked at. */
export function unsafeLocation(record: Sections): Found<never> | undefined {
  const why = record.get("refused");
  return why !== undefined && isUnsafePath(why) ? { state: "unreadable", why } : undefined;
}
