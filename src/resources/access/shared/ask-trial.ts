/**
 * @module What a read does about a change that a killed run has left on trial.
 */
import { type Script, script } from "../../../host/shell/script.ts";
import { abortLeftTrial, isOnTrial } from "../../../host/shell/trial.ts";
import type { Sections } from "../../framework/sections.ts";

/** A part of `askSections`, before what the trial may have changed. Only an apply undoes it; other reads report it. */
export const askTrial = (acts = false): Script =>
  acts ? abortLeftTrial : script`if ${isOnTrial}; then c3x_section trial; fi`;

export const parseTrial = (sections: Sections): boolean => sections.has("trial");
