/** @module Builds the scripts that inspect guarded objects. */
import {
  buildSectionsScript,
  connectionScript,
  lines,
  type RunLogin,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import sshdSettingsLibrary from "../shared/openssh/sshd-settings.sh";
import type { Guard } from "./guard.ts";
import inspectLibrary from "./inspect.sh";

/** Returns the definitions that the `inspect` and `discover` scripts of guards can use. */
export const buildGuardDefinitions = (login: RunLogin | undefined): Script =>
  lines([script`c3x_login_name=${login?.user ?? "root"}`, raw(sshdSettingsLibrary), raw(inspectLibrary)]);

/** Returns a script that prints the sections of the guards. `parseSections` parses its output. */
export const buildInspection = (guards: readonly Guard[], login: RunLogin | undefined): Script =>
  buildSectionsScript(
    buildGuardDefinitions(login),
    connectionScript,
    raw("c3x_read_account"),
    // Most guards of the login would otherwise repeat this probe in their subshells.
    ...(guards.some(({ protects }) => protects === "login") ? [raw("c3x_probe_login")] : []),
    ...guards.map(({ inspect }) => inspect),
  );
