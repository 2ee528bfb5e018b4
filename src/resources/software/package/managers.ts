/**
 * @module All package managers, and which of them a host has.
 */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { dispatch } from "../../framework/dispatch.ts";
import { detectPackageManager } from "../../framework/system/detection.ts";
import { apk } from "./apk/apk.ts";
import { apt } from "./apt/apt.ts";
import { dnfLike } from "./dnf/dnf.ts";
import type { PackageManager } from "./manager.ts";
import { pacman } from "./pacman/pacman.ts";
import { zypper } from "./zypper/zypper.ts";

export const managers: readonly PackageManager[] = [apt, dnfLike("dnf"), dnfLike("yum"), zypper, apk, pacman];

/** Runs what belongs to the host's manager, after a line with its name. */
export const withManager = (scripts: ReadonlyMap<string, Script>): Script => script`${detectPackageManager}
c3x_manager
${dispatch(raw("$c3x_manager"), scripts)}`;
